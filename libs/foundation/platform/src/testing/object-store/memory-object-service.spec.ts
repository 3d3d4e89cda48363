import { createVirtualTime } from '../virtual-time';
import { createMemoryObjectService } from './memory-object-service';
import { describeObjectStoreContract } from './object-store-contract';
import type { StoreRule } from './store-faults';

describeObjectStoreContract('memory', () => {
  const time = createVirtualTime();
  const service = createMemoryObjectService(time.timers);
  return {
    open: (name) => service.open(`s3://bucket/${name}`),
    fill: (name, keys) => {
      for (const key of keys) service.objects.set(`s3://bucket/${name}/${key}`, Buffer.alloc(1));
      return Promise.resolve();
    },
    settle: (promise) => time.resolve(promise),
  };
});

describe('the faults of the in-memory object service', () => {
  const URL = 's3://bucket/prefix';

  function start(rule: StoreRule) {
    const time = createVirtualTime();
    const service = createMemoryObjectService(time.timers);
    const store = service.open(URL, { timeoutMs: 1_000 });
    service.inject({ latencyMs: 10, ...rule });
    const put = async (key: string, signal = new AbortController().signal) => {
      const result = await time.resolve(store.put(key, Buffer.from('x'), { signal }));
      return result.ok ? 'ok' : result.error.kind;
    };
    return { time, service, store, put };
  }

  it.each<[StoreRule, string, number, string[], string[]]>([
    [{}, 'ok', 10, ['a'], ['a']],
    [{ fault: 'denied' }, 'denied', 10, [], []],
    [{ fault: 'hang' }, 'unavailable', 1_000, [], []],
    [{ fault: 'lost-response' }, 'unavailable', 10, ['a'], ['a']],
    [{ fault: { landsAfterMs: 500 } }, 'unavailable', 10, [], ['a']],
    [{ latencyMs: 3_000 }, 'unavailable', 1_000, [], ['a']],
  ])('ends a put with %j as %s after %i ms', async (rule, kind, afterMs, keysThen, keysLater) => {
    const { time, service, put } = start(rule);
    expect([await put('a'), time.nowMs(), service.keys(URL)]).toEqual([kind, afterMs, keysThen]);
    await time.advance(10_000);
    expect(service.keys(URL)).toEqual(keysLater);
  });

  it('applies a rule to the matching requests only, and counts all requests', async () => {
    const { service, put } = start({ fault: 'throttled', operation: 'put', keyIncludes: '.log', times: 1 });
    expect([await put('a.index'), await put('a.log'), await put('b.log')]).toEqual(['ok', 'throttled', 'ok']);
    expect(service.requests).toMatchObject({ put: 3, get: 0 });
  });

  it('lets a write land although its caller aborted', async () => {
    const { time, service, put } = start({});
    const controller = new AbortController();
    time.timers.after(1, () => controller.abort());
    expect([await put('a', controller.signal), service.keys(URL)]).toEqual(['aborted', []]);
    await time.advance(10);
    expect(service.keys(URL)).toEqual(['a']);
  });

  it('deletes some keys of a partial delete', async () => {
    const { time, service, store, put } = start({ fault: 'partial', operation: 'delete' });
    for (const key of ['a', 'b']) await put(key);
    expect((await time.resolve(store.delete(['a', 'b'], new AbortController().signal))).ok).toBe(false);
    expect(service.keys(URL)).toEqual(['b']);
  });
});
