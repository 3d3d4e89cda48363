import { failure, success } from '@milena/model';
import { noMeter, silentLogger } from '@milena/platform';
import { createRecordingLogger } from '@milena/platform/testing';
import type { ReplicaFetchResult } from '@milena/replication';
import type { Partition } from '../partition/partition';
import { ReplicaThrottle } from '../throttle/replica-throttle';
import { FetchedPartitions } from './fetched-partitions';
import { replicaResult } from './read-for-follower';

const throttleOf = () =>
  new ReplicaThrottle({ quota: () => undefined, throttledBytes: noMeter.counter('', ''), onReady() {} });
const onTruncationPrepared = () => undefined;
const RECORD = { records: Buffer.alloc(1) };

/** A minimal fake partition for a follower. Each byte counts as one record. */
function followerOf(partition: number): Partition {
  const log = { logStartOffset: 0, logEndOffset: 0, latestEpoch: 0 };
  const asFollower = {
    acknowledgeable: () => undefined,
    append: ({ length }: Buffer) => success((log.logEndOffset += length)),
  };
  const standing = { role: 'follower', leader: { leaderEpoch: 0 }, tiering: { delaysFetch: () => false } };
  const directory = { stall: { isStalled: false } };
  return {
    topicId: 't',
    topicPartition: { partition },
    directory,
    log,
    asFollower,
    ...standing,
  } as unknown as Partition;
}

/** Sets up three partitions, all listed in request 1. */
function following() {
  const fetched = new FetchedPartitions({
    maxBytes: 9,
    backoffMaxMs: 99,
    logger: silentLogger,
    throttleOf,
    onTruncationPrepared,
  });
  const partitions = [0, 1, 2].map(followerOf);
  for (const partition of partitions) fetched.add(partition);
  const send = (request: number, nowMs = 0): string => {
    const requested = fetched.nextRequest(request, nowMs)!;
    return [
      requested.isIncremental ? 'also' : 'only',
      ...requested.partitions.map((each) => `${each.partition}@${each.fetchOffset}`),
    ].join(' ');
  };
  const take = (request: number, ...results: Partial<ReplicaFetchResult>[]): void =>
    fetched.handleResponse(
      request,
      results.map((facts, partition) => replicaResult({ topicId: 't', partition }, facts)),
      0,
    );
  expect(send(1)).toBe('only 0@0 1@0 2@0');
  return { fetched, partitions, send, take };
}

test("a follower's lag is the distance to the leader's high watermark, and survives a failed fetch", () => {
  const { fetched, send, take } = following();
  const lags = () =>
    Object.fromEntries(fetched.all.map(({ partition, lag }) => [partition.topicPartition.partition, lag]));
  take(1, { ...RECORD, highWatermark: 10 }, { ...RECORD, highWatermark: 0 });
  expect(lags()).toEqual({ 0: 9, 1: 0, 2: 0 });
  send(2);
  take(2, { error: 'UNKNOWN_LEADER_EPOCH' });
  expect(lags()).toEqual({ 0: 9, 1: 0, 2: 0 });
});

test.each([0, 8])('a follower that keeps failing to append logs once, after %i rejected fetches', (rejected) => {
  const logger = createRecordingLogger();
  const fetched = new FetchedPartitions({ maxBytes: 9, backoffMaxMs: 99, logger, throttleOf, onTruncationPrepared });
  fetched.add(
    Object.assign(followerOf(0), {
      asFollower: { acknowledgeable: () => undefined, append: () => failure('OFFSET_OUT_OF_RANGE', 'an overlap') },
    }),
  );
  for (let request = 1; request <= 20; request += 1) {
    fetched.nextRequest(request, 100 * request);
    const result = request <= rejected ? ({ error: 'UNKNOWN_LEADER_EPOCH' } as const) : RECORD;
    fetched.handleResponse(request, [replicaResult({ topicId: 't', partition: 0 }, result)], 100 * request);
  }
  expect(logger.lines).toMatchObject([{ level: 'warn', facts: { partition: 0, reason: 'an overlap' } }]);
});

describe("a follower's next request lists", () => {
  test('only the partitions in the last response, with those that got records last', () => {
    const { send, take } = following();
    take(1, RECORD, {});
    expect([send(2), send(3)]).toEqual(['also 1@0 0@1', 'also']);
  });

  test('a rejected partition once its backoff has expired', () => {
    const { send, take } = following();
    take(1, { error: 'UNKNOWN_LEADER_EPOCH' });
    expect([send(2), send(3, 10)]).toEqual(['also', 'also 0@0']);
  });

  test('all remaining partitions after one is removed', () => {
    const { fetched, partitions, send } = following();
    fetched.remove(partitions[1]!);
    expect([send(2), send(3)]).toEqual(['only 0@0 2@0', 'also']);
  });
});

describe('with two requests in flight', () => {
  test('a record that both return is appended once', () => {
    const { fetched, partitions, send, take } = following();
    fetched.resetSession();
    send(2);
    take(1, RECORD);
    take(2, RECORD);
    expect(partitions[0]!.log.logEndOffset).toBe(1);
  });

  test('the first response is ignored for a partition that was re-added between them', () => {
    const { fetched, partitions, send, take } = following();
    fetched.add(partitions[0]!);
    send(2);
    take(1, RECORD);
    expect(partitions[0]!.log.logEndOffset).toBe(0);
  });
});
