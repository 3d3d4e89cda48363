import { materializeBytes } from '@milena/bytes';
import type { LogFetch, RemoteReader, RemoteSearch } from '@milena/log-store';
import { addOffset, failure, NO_EPOCH, offset, timestampMs, type Failure } from '@milena/model';
import { encodeBatch } from '@milena/record-batch';
import type { OffsetQuery, OffsetQueryResult, OffsetSpec } from '../partition/offset-query';
import { TOPIC, valuesOf } from '../testing/cluster-fixture';
import { TieredFixture } from '../testing/tiered-fixture';
import { replicaOn } from '../testing/transactional-writes';
import type { FetchOutcome, FetchRequest } from './fetch-request';

const topicPartition = { topic: TOPIC.name, partition: 0 };
const REMOTE_WAIT_MS = 500;
const LOOKUP_TIMEOUT_MS = 7_000;

const remoteBatch = (at: number) =>
  encodeBatch({
    baseOffset: offset(at),
    partitionLeaderEpoch: 0,
    timestamp: timestampMs(1),
    records: [{ value: Buffer.from(`r${at}`) }],
  });

/** A reader whose downloads end when the spec decides. It returns one batch per read. */
class ScriptedReader implements RemoteReader {
  readonly requested = new Set<number>();
  readonly watchers = new Set<() => void>();
  readonly searches: RemoteSearch[] = [];
  readonly #cached = new Set<number>();
  failure: Failure | undefined;

  constructor(private readonly fixture: TieredFixture) {}

  arrive(...offsets: number[]): void {
    for (const at of offsets) this.#cached.add(at);
    for (const watcher of [...this.watchers]) watcher();
  }

  stateOf = () => this.fixture.remoteLog;

  read(_log: unknown, { from, maxBytes, minOneBatch }: LogFetch): ReturnType<RemoteReader['read']> {
    const records = remoteBatch(from);
    if (this.#cached.has(from)) {
      const fits = minOneBatch || records.length <= maxBytes;
      if (fits) return { kind: 'ready', records, nextOffset: addOffset(from, 1) };
      return { kind: 'ready', records: Buffer.alloc(0), nextOffset: from };
    }
    this.requested.add(from);
    const watch = (onEnded: () => void) => (
      this.watchers.add(onEnded),
      { cancel: () => void this.watchers.delete(onEnded) }
    );
    const wait = () => Promise.reject(new Error('a fetch must not await a download'));
    return { kind: 'remote', failure: this.failure, watch, wait };
  }

  olderUntil(_log: unknown, _timestamp: number, search: RemoteSearch): Promise<never> {
    this.searches.push(search);
    return new Promise(() => {});
  }

  newest = () => Promise.resolve(failure('REQUEST_TIMED_OUT', 'the store hangs'));
}

/** Brokers 1 and 2 have the offsets 0 and 1 (epoch 0) and 2 (epoch 1) only in the remote log, and 3 on disk. Broker 2 leads. */
async function setUp() {
  const fixture = new TieredFixture({ racks: { 1: 'a', 2: 'b' } });
  const reader = new ScriptedReader(fixture);
  fixture.store.reads = { reader, fetchWaitMs: () => REMOTE_WAIT_MS, lookupTimeoutMs: () => LOOKUP_TIMEOUT_MS };
  await fixture.start(1, 2);
  await fixture.createTieredTopic([1, 2], { 'local.retention.bytes': '1' });
  for (const value of ['a', 'b']) await fixture.produced(1, [value]);
  fixture.changePartition({ leader: 2 });
  await fixture.time.advance(1_000);
  await fixture.produced(2, ['c']);
  for (const id of [1, 2]) replicaOn(fixture, id).log.roll();
  await fixture.produced(2, ['d']);
  await fixture.time.advance(1_000);
  const { replicaManager } = fixture.broker(2).server.context;
  const listOffsets = (specs: readonly OffsetSpec[], fields: Partial<OffsetQuery> = {}) => {
    const results: OffsetQueryResult[] = [];
    const query = { topicPartition, currentLeaderEpoch: NO_EPOCH, isolation: 'uncommitted', ...fields } as const;
    replicaManager.listOffsets(
      specs.map((spec) => ({ ...query, spec })),
      (all) => results.push(...all),
    );
    return results;
  };
  const beforeUpload = listOffsets(['earliest-local', 'latest-tiered', 'earliest-pending-upload']);
  await fixture.upload();
  await fixture.time.advance(1_000);
  /** Each offset stands for a partition of the request. */
  const fetch = (offsets: readonly number[], fields: Partial<FetchRequest> = {}, lastFetchedEpoch = NO_EPOCH) => {
    const response: { outcomes?: readonly FetchOutcome[]; values?: string[] } = {};
    const entry = { topicPartition, currentLeaderEpoch: NO_EPOCH, lastFetchedEpoch, maxBytes: 1000 };
    const entries = offsets.map((at) => ({ ...entry, fetchOffset: offset(at) }));
    const limits = { maxWaitMs: 30_000, minBytes: 1, maxBytes: 10_000, isolation: 'uncommitted' } as const;
    replicaManager.fetch({ ...limits, entries, onResumed: undefined, ...fields }, (outcomes) => {
      response.outcomes = outcomes;
      response.values = outcomes.map(({ error, records }) =>
        error === 'NONE' ? valuesOf(materializeBytes(records)).join() : error,
      );
    });
    return response;
  };
  return { fixture, reader, fetch, listOffsets, beforeUpload };
}

describe('a fetch below the local log start offset', () => {
  it('KAFKA-14915, KAFKA-19462: serves all its remote partitions, within the size of the response', async () => {
    const { reader, fetch } = await setUp();
    const response = fetch([0, 1, 2], { minBytes: 10_000 });
    expect([response.values, [...reader.requested]]).toEqual([undefined, [0, 1, 2]]);
    reader.arrive(0, 1, 2);
    expect(response.values).toEqual(['r0', 'r1', 'r2']);
    expect(fetch([0, 1, 2], { maxBytes: 3 * remoteBatch(0).length - 1 }).values).toEqual(['r0', 'r1', '']);
    expect(fetch([0, 1, 2], { maxBytes: 1, minBytes: 10_000 }).values).toEqual(['r0', '', '']);
  });

  it('does not delay the records of a local partition, nor its maximum wait', async () => {
    const { fixture, fetch } = await setUp();
    expect(fetch([0, 3]).values).toEqual(['', 'd']);
    const short = fetch([0, 4], { maxWaitMs: 50 });
    const long = fetch([0, 4]);
    await fixture.time.advance(100);
    expect([short.values, long.values]).toEqual([['', ''], undefined]);
    await fixture.produced(2, ['e']);
    expect(long.values).toEqual(['', 'e']);
  });

  it('KAFKA-19763, KAFKA-19795: ends after remote.fetch.max.wait.ms despite appends, and leaves nothing behind', async () => {
    const { fixture, reader, fetch } = await setUp();
    const responses = [fetch([0]), fetch([1], { maxWaitMs: 0 })];
    await fixture.produced(2, ['e']);
    await fixture.time.advance(REMOTE_WAIT_MS - 100);
    expect([responses.map(({ values }) => values), reader.watchers.size]).toEqual([[undefined, undefined], 2]);
    await fixture.time.advance(200);
    expect([responses.map(({ values }) => values), reader.watchers.size]).toEqual([[[''], ['']], 0]);
  });

  it('KAFKA-17980: returns a failed download as a retriable error, at once only beside records', async () => {
    const { fixture, reader, fetch } = await setUp();
    reader.failure = { code: 'KAFKA_STORAGE_ERROR', message: 'the object is corrupt' };
    expect(fetch([0, 3]).values).toEqual(['KAFKA_STORAGE_ERROR', 'd']);
    const alone = fetch([0]);
    expect(alone.values).toBeUndefined();
    await fixture.time.advance(REMOTE_WAIT_MS + 100);
    expect(alone.values).toEqual(['KAFKA_STORAGE_ERROR']);
  });

  it('is served by a follower in the rack of the consumer (KIP-392)', async () => {
    const { fixture, reader } = await setUp();
    reader.arrive(1);
    const { records } = await fixture.fetched(1, 1, { rack: 'a' });
    expect(valuesOf(materializeBytes(records))).toEqual(['r1']);
  });

  it('has its leader epoch checked against the epochs of the remote records', async () => {
    const { fixture, reader, fetch } = await setUp();
    reader.arrive(2);
    expect(fetch([2], {}, 0).values).toEqual(['r2']);
    expect(fetch([3], {}, 0).outcomes?.[0]?.divergingEpoch).toEqual({ epoch: 0, endOffset: 2 });
    expect(fixture.epochEnd(2, 0)).toMatchObject({ leaderEpoch: 0, endOffset: 2 });
  });
});

describe('ListOffsets for a tiered partition', () => {
  const positions = (results: readonly OffsetQueryResult[]) =>
    results.map(({ offset: at, leaderEpoch }) => `${at}@${leaderEpoch}`);

  it('returns the boundaries of the remote and the local log with their leader epochs', async () => {
    const { listOffsets, beforeUpload } = await setUp();
    expect(positions(beforeUpload)).toEqual(['0@0', '-1@-1', '0@0']);
    const specs = ['earliest', 'earliest-local', 'latest-tiered', 'earliest-pending-upload'] as const;
    expect(positions(listOffsets(specs))).toEqual(['0@0', '3@1', '2@1', '3@1']);
  });

  it('searches several partitions at a time, until the deadline of the request or of the broker', async () => {
    const { fixture, reader, listOffsets } = await setUp();
    const nowMs = fixture.broker(2).time.clock.monotonicMs();
    listOffsets([1, 2]);
    listOffsets([1], { deadlineMs: nowMs + 100 });
    await fixture.time.advance(10);
    expect(reader.searches.map(({ deadlineMs }) => deadlineMs - nowMs)).toEqual([
      LOOKUP_TIMEOUT_MS,
      LOOKUP_TIMEOUT_MS,
      100,
    ]);
  });
});
