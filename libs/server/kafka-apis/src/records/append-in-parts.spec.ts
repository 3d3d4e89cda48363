import { createVirtualTime } from '@milena/platform/testing';
import type { AppendOutcome, AppendRequest } from '@milena/replica-manager';
import { appended, FakeBroker } from '../testing/fake-broker';
import { appendInParts } from './append-in-parts';

const ENTRIES = Array.from({ length: 600 }, (_, partition) => ({
  topicPartition: { topic: 'events', partition },
  batches: Buffer.alloc(0),
}));

function setUp() {
  const time = createVirtualTime();
  const { context } = new FakeBroker();
  const parts: { request: AppendRequest; respond: (outcomes: readonly AppendOutcome[]) => void }[] = [];
  const append: typeof context.replicaManager.append = (request, respond) => void parts.push({ request, respond });
  const broker = {
    platform: { ...context.platform, clock: time.clock, timers: time.timers },
    replicaManager: { ...context.replicaManager, append },
  };
  const onWaiting = jest.fn();
  const outcomes = appendInParts(broker, { acks: -1, timeoutMs: 1_000, entries: ENTRIES, onWaiting, onWork() {} });
  return { time, parts, onWaiting, outcomes };
}

it('starts a part after the one before it is appended, and the next request after the last', async () => {
  const { time, parts, onWaiting, outcomes } = setUp();
  for (const count of [1, 2, 3]) {
    await time.advance(100);
    expect(parts).toHaveLength(count);
    expect(onWaiting).not.toHaveBeenCalled();
    parts.at(-1)!.request.onWaiting();
  }
  await time.advance(100);
  expect(onWaiting).toHaveBeenCalledTimes(1);
  expect(parts[2]!.request.timeoutMs).toBeLessThanOrEqual(800);
  for (const { request, respond } of parts.reverse()) respond(request.entries.map((entry) => appended(entry)));
  expect(await outcomes).toEqual(ENTRIES.map((entry) => appended(entry)));
});

it('limits the record errors of all parts together', async () => {
  const { time, parts, outcomes } = setUp();
  const rejectedRecords = Array.from({ length: 40 }, (_, index) => ({ index, message: 'no key' }));
  for (const index of [0, 1, 2]) {
    const { request, respond } = parts[index]!;
    respond(request.entries.map((entry) => ({ ...appended(entry), error: 'INVALID_RECORD', rejectedRecords })));
    await time.advance(100);
  }
  expect((await outcomes).flatMap((outcome) => outcome.rejectedRecords ?? [])).toHaveLength(10_000);
});
