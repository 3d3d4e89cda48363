import { failure, success, type Result } from '@milena/model';
import { noMeter, silentLogger } from '@milena/platform';
import { createVirtualTime } from '@milena/platform/testing';
import type { RegistryChannel } from './registry-channel';
import { SubjectIdCache } from './subject-id-cache';

const LATENCY_MS = 10;

function setUp() {
  const time = createVirtualTime();
  const registry = { ids: [1], isDown: false, latencyMs: LATENCY_MS, calls: [] as string[][] };
  function call(_rpc: unknown, { subjects }: { subjects: string[] }): Promise<Result<unknown>> {
    registry.calls.push(subjects);
    const response = registry.isDown
      ? failure('BROKER_NOT_AVAILABLE', 'down')
      : success({ subjects: subjects.map(() => ({ ids: registry.ids, guids: [] })) });
    return new Promise((resolve) => time.timers.after(registry.latencyMs, () => resolve(response)));
  }
  const cache = new SubjectIdCache({
    platform: { clock: time.clock, timers: time.timers, logger: silentLogger, meter: noMeter },
    channel: { call: call as RegistryChannel['call'], close() {} },
    backoffMs: 100,
    timeoutMs: 5_000,
    refreshMs: 60_000,
  });
  return { time, registry, cache };
}

describe('SubjectIdCache', () => {
  it('finds an id that was registered while an earlier call was in flight', async () => {
    const { time, registry, cache } = setUp();
    const first = cache.lookUp('s');
    registry.ids = [1, 2];
    const results = await time.resolve(Promise.all([first, cache.lookUp('s')]));
    expect(results).toEqual([success(new Set([1])), success(new Set([1, 2]))]);
  });

  it('makes one call for each backoff, however many lookups there are', async () => {
    const { time, registry, cache } = setUp();
    const lookups: Promise<Result<unknown>>[] = [];
    for (let ms = 0; ms < 1_000; ms += 1) {
      lookups.push(cache.lookUp(`subject-${ms % 50}`));
      await time.advance(1);
    }
    expect((await time.resolve(Promise.all(lookups))).every(({ ok }) => ok)).toBe(true);
    expect(registry.calls).toHaveLength(11);
  });

  it('retains its ids while the registry is down, and learns of a deletion afterwards', async () => {
    const { time, registry, cache } = setUp();
    await time.resolve(cache.lookUp('s'));
    Object.assign(registry, { isDown: true, ids: [] });
    expect(await time.resolve(cache.lookUp('s'))).toMatchObject({ error: { message: 'down' } });
    for (const isDown of [true, false]) {
      registry.isDown = isDown;
      await time.advance(60_000);
      expect([cache.cached('s'), cache.cached('s')]).toEqual([new Set([1]), new Set([1])]);
      await time.advance(1_000);
    }
    expect(cache.cached('s')).toEqual(new Set());
    expect(registry.calls).toHaveLength(4);
  });

  it('fails a lookup that takes too long, and those that wait when it is closed', async () => {
    const { time, registry, cache } = setUp();
    registry.latencyMs = 20_000;
    expect(await time.resolve(cache.lookUp('s'))).toMatchObject({ error: { code: 'REQUEST_TIMED_OUT' } });
    const waiting = cache.lookUp('s');
    cache.close();
    expect(await waiting).toMatchObject({ error: { code: 'BROKER_NOT_AVAILABLE' } });
  });

  it('evicts the subjects that were looked up longest ago', async () => {
    const { time, registry, cache } = setUp();
    registry.ids = Array.from({ length: 70_000 }, (_, index) => index + 1);
    for (const subject of ['a', 'b', 'a', 'c']) await time.resolve(cache.lookUp(subject));
    expect(['a', 'b', 'c'].filter((subject) => cache.cached(subject) !== undefined)).toEqual(['a', 'c']);
  });
});
