import { ZERO_OFFSET } from '@milena/model';
import type { Channel } from '@milena/platform';
import { createPausableTimers, createVirtualTime } from '@milena/platform/testing';
import { CLUSTER_ID } from '../testing/driver-cluster';
import { createFetchStream } from './fetch-stream';

const TIMEOUT_MS = 2_000;

/** Sends a fetch to a leader that does not respond. */
function fetchFromSilentLeader() {
  const time = createVirtualTime();
  const pausable = createPausableTimers(time.timers);
  const closed: string[] = [];
  const stream = createFetchStream({
    channel: { openStream: () => ({ send() {}, cancel() {} }) } as unknown as Channel,
    clock: time.clock,
    timers: pausable.timers,
    onResponse() {},
    onClosed: (_inFlight, reason) => void closed.push(reason),
  });
  const position = { epoch: 0, fetchOffset: ZERO_OFFSET, lastFetchedEpoch: 0 };
  const request = { type: 'fetch', clusterId: CLUSTER_ID, replica: { id: 2 }, ...position, maxWaitMs: 0 } as const;
  stream.send({
    nodeId: 1,
    endpoint: { host: 'leader', port: 9093 },
    correlationId: 1,
    request,
    timeoutMs: TIMEOUT_MS,
  });
  return { time, pausable, closed };
}

describe('a Fetch stream', () => {
  it('closes when a request times out', async () => {
    const { time, closed } = fetchFromSilentLeader();
    await time.advance(TIMEOUT_MS - 1);
    expect(closed).toEqual([]);
    await time.advance(1);
    expect(closed).toEqual(['timeout']);
  });

  it('gives a process that was paused time to read the response', async () => {
    const { time, pausable, closed } = fetchFromSilentLeader();
    pausable.pause();
    await time.advance(2 * TIMEOUT_MS);
    pausable.resume();
    await time.advance(100);
    expect(closed).toEqual([]);
    await time.advance(TIMEOUT_MS);
    expect(closed).toEqual(['timeout']);
  });
});
