import { materializeBytes } from '@milena/bytes';
import { NO_EPOCH, offset, success } from '@milena/model';
import { createVirtualTime, type MemoryDisk } from '@milena/platform/testing';
import type { LogRead, PartitionLog } from '@milena/log-store';
import { DiskFetch } from './disk-fetch';
import type { FetchEntry, FetchOutcome, FetchRequest } from './fetch-request';
import type { OffsetQueryResult } from '../partition/offset-query';
import { testUuid, TOPIC, valuesOf } from '../testing/cluster-fixture';
import { ReplicaFixture } from '../testing/replica-fixture';

const OTHER = { name: 'other', id: testUuid(51) };
const SEGMENT = '00000000000000000000.log';

/** Makes the asynchronous reads of the paths that contain `stalled` wait, and counts the synchronous reads. */
function controlReads(disk: MemoryDisk) {
  const waiting: (() => void)[] = [];
  const reads = {
    stalled: undefined as string | undefined,
    synchronous: 0,
    finishWaiting: () => waiting.splice(0).forEach((finish) => finish()),
    resume() {
      reads.stalled = undefined;
      reads.finishWaiting();
    },
  };
  const open = disk.open.bind(disk);
  disk.open = (path, options) => {
    const file = open(path, options);
    return {
      ...file,
      pread(target, position) {
        reads.synchronous += 1;
        return file.pread(target, position);
      },
      // The oldest records have left the memory.
      peek: (target, position) =>
        reads.stalled !== undefined && position === 0 && path.endsWith('.log')
          ? undefined
          : file.peek(target, position),
      async read(target, position) {
        if (reads.stalled !== undefined && path.includes(reads.stalled))
          await new Promise<void>((resolve) => waiting.push(resolve));
        return file.read(target, position);
      },
    };
  };
  return reads;
}

/** Broker 1 leads two topics, whose records have left the tail. Broker 2 is their follower, and is down. */
async function withOldRecords(directories = ['/data']) {
  const fixture = new ReplicaFixture({ directories, config: { 'log.tail.ms': '1000' } });
  const reads = controlReads(fixture.disk(1));
  await fixture.start(1, 2);
  fixture.kill(2);
  fixture.createTopic([1, 2], { isr: [1] });
  await fixture.time.advance(100);
  fixture.log.append([
    { type: 'TopicRecord', name: OTHER.name, topicId: OTHER.id },
    {
      ...fixture.partition,
      type: 'PartitionRecord',
      topicId: OTHER.id,
      partitionId: 0,
      directories: fixture.partitionDirectories([1, 2]),
    },
  ]);
  await fixture.time.advance(100);
  for (const value of ['a', 'b', 'c']) await fixture.produced(1, [value]);
  const { replicaManager } = fixture.broker(1).server.context;
  const produceOther = (acks: 1 | -1) => {
    const batches = Buffer.from(firstBatches);
    const response: { error?: string | undefined } = {};
    const entries = [{ topicPartition: { topic: OTHER.name, partition: 0 }, batches }];
    replicaManager.append(
      { acks, timeoutMs: 30_000, entries, onWaiting() {}, onWork() {} },
      ([outcome]) => (response.error = outcome?.error),
    );
    return response;
  };
  const firstBatches = materializeBytes(fixture.fetch(1, 2).outcome?.records ?? Buffer.alloc(0));
  firstBatches.writeBigInt64BE(0n);
  produceOther(1);
  await fixture.time.advance(2_000);
  const fetch = (...topics: readonly string[]) => {
    const response: { outcomes?: readonly FetchOutcome[] } = {};
    const position = { fetchOffset: offset(0), currentLeaderEpoch: NO_EPOCH, lastFetchedEpoch: NO_EPOCH };
    const entries = topics.map((topic) => ({ ...position, topicPartition: { topic, partition: 0 }, maxBytes: 1000 }));
    const request = { entries, maxWaitMs: 500, minBytes: 1, maxBytes: 10_000, isolation: 'committed' } as const;
    replicaManager.fetch({ ...request, onResumed: undefined }, (outcomes) => (response.outcomes = outcomes));
    return response;
  };
  return { fixture, reads, replicaManager, fetch, produceOther };
}

const valuesIn = (outcome: FetchOutcome | undefined) => outcome && valuesOf(materializeBytes(outcome.records));

describe('a fetch of many partitions from disk', () => {
  const MIB = 1024 * 1024;

  /** Returns the size of each read, for partitions that have `storedBytes` each and the Java consumer's limits. */
  async function readSizes(partitions: number, storedBytes: number): Promise<number[]> {
    const sizes: number[] = [];
    const run = ({ maxBytes }: LogRead) => {
      const length = Math.min(maxBytes, storedBytes);
      sizes.push(length);
      return Promise.resolve(success({ records: { length }, nextOffset: 1 }));
    };
    const disk = new DiskFetch();
    const read = { from: offset(0), upTo: offset(1), maxBytes: MIB, minOneBatch: false };
    for (let index = 0; index < partitions; index += 1)
      disk.take({} as FetchEntry, { fetch: () => ({ kind: 'on-disk', run }) } as unknown as PartitionLog, read);
    await disk.load({ maxBytes: 50 * MIB, maxWaitMs: 500 } as FetchRequest, createVirtualTime().clock);
    return sizes;
  }

  test('divides 8 MiB among the partitions that Kafka would serve', async () => {
    expect(await readSizes(6, 10 * MIB)).toEqual(Array(6).fill(MIB));
    expect(await readSizes(1000, 10 * MIB)).toEqual(Array(50).fill(Math.floor((8 * MIB) / 50)));
  });

  test('serves all partitions if they have few records', async () => {
    expect(await readSizes(1000, 1000)).toHaveLength(1000);
  });
});

describe('records before the tail of a log', () => {
  test('are fetched and searched without a synchronous read, while the tail is served at once', async () => {
    const { fixture, reads, replicaManager } = await withOldRecords();
    await fixture.produced(1, ['d']);
    Object.assign(reads, { stalled: '/', synchronous: 0 });
    const old = fixture.fetch(1, 1, { isCommitted: true });
    const query = { topicPartition: { topic: TOPIC.name, partition: 0 }, currentLeaderEpoch: NO_EPOCH };
    const found: OffsetQueryResult[] = [];
    replicaManager.listOffsets([{ ...query, spec: 1, isolation: 'committed' }], (results) => found.push(...results));
    await fixture.time.advance(10);
    expect([old.outcome, found, reads.synchronous]).toEqual([undefined, [], 0]);
    expect(valuesIn(fixture.fetch(1, 3).outcome)).toEqual(['d']);
    reads.synchronous = 0;
    reads.resume();
    await fixture.time.advance(10);
    expect([valuesIn(old.outcome), found[0]?.offset, reads.synchronous]).toEqual([['b', 'c', 'd'], 0, 0]);
  });

  test('are not returned if the broker lost the leadership during the read', async () => {
    const { fixture, reads } = await withOldRecords();
    reads.stalled = '/';
    const response = fixture.fetch(1, 0);
    fixture.changePartition({ leader: 2, isr: [2] });
    await fixture.time.advance(100);
    reads.resume();
    await fixture.time.advance(10);
    expect([response.outcome?.error, valuesIn(response.outcome)]).toEqual(['NOT_LEADER_OR_FOLLOWER', []]);
  });

  test('are not returned if the topic was deleted during the read', async () => {
    const { fixture, reads } = await withOldRecords();
    reads.stalled = '/';
    const response = fixture.fetch(1, 0);
    fixture.log.append([{ type: 'RemoveTopicRecord', topicId: TOPIC.id }]);
    await fixture.time.advance(2_000);
    reads.resume();
    await fixture.time.advance(10);
    expect([response.outcome?.error, fixture.broker(1).fatal]).toEqual(['UNKNOWN_TOPIC_OR_PARTITION', []]);
  });

  test('are served from one log directory while the queue of another is full', async () => {
    const { fixture, reads, fetch } = await withOldRecords(['/one', '/two']);
    reads.stalled = `/${TOPIC.name}-0/`;
    const stalled = Array.from({ length: 10 }, () => fetch(TOPIC.name));
    const other = fetch(OTHER.name);
    await fixture.time.advance(10);
    expect([stalled[0]?.outcomes, other.outcomes?.map(valuesIn)]).toEqual([undefined, [['c']]]);
  });

  test('are returned for the partitions that were read within the maximum wait time', async () => {
    const { fixture, reads, fetch } = await withOldRecords();
    reads.stalled = `/${TOPIC.name}-0/`;
    const response = fetch(TOPIC.name, OTHER.name);
    await fixture.time.advance(600);
    reads.resume();
    await fixture.time.advance(10);
    expect(response.outcomes?.map(valuesIn)).toEqual([['a', 'b', 'c'], []]);
  });

  test("reach a follower without delaying the follower's other partitions", async () => {
    const { fixture, reads, produceOther } = await withOldRecords();
    reads.stalled = `/${TOPIC.name}-0/`;
    await fixture.start(2);
    await fixture.time.advance(3_000);
    expect([fixture.partition.isr, fixture.log.image.partition(OTHER.id, 0)?.isr]).toEqual([[1], [1, 2]]);
    const response = produceOther(-1);
    await fixture.time.advance(20);
    expect(response.error).toBe('NONE');
    reads.resume();
    await fixture.time.advance(1_000);
    expect(fixture.partition.isr).toEqual([1, 2]);
  });

  test('end before a corrupt batch, for consumers and followers, and then fail with a retriable error', async () => {
    const { fixture } = await withOldRecords();
    const path = `/data/${TOPIC.name}-0/${SEGMENT}`;
    const sizeOn = (id: number) => fixture.disk(id).open(path).size();
    const batchBytes = sizeOn(1) / 3;
    fixture.disk(1).overwrite(path, 2 * batchBytes - 2, Buffer.from('x'));
    const responses = [fixture.fetch(1, 0), fixture.fetch(1, 1)];
    await fixture.time.advance(10);
    expect(responses.map(({ outcome }) => [outcome?.error, valuesIn(outcome)])).toEqual([
      ['NONE', ['a']],
      ['KAFKA_STORAGE_ERROR', []],
    ]);
    await fixture.start(2);
    await fixture.time.advance(3_000);
    expect(sizeOn(2)).toBe(batchBytes);
  });
});
