import { brokerAdminRpcs, transactionAdminRpcs, type Plain } from '@milena/cluster-protocol';
import { TRANSACTION_TOPIC } from '@milena/metadata';
import { failure, offset, success, type Result } from '@milena/model';
import type { BatchChecksum, ReadChecksumsResponse } from '@milena/proto/broker/replica_checksums';
import { broker, GatewayFixture, served, topic } from '../testing/gateway-fixture';
import { verifyPartition } from './verify-partition';

interface Log extends Partial<Pick<Plain<ReadChecksumsResponse>, 'compacted' | 'corruptRanges'>> {
  readonly start?: number;
  /** The high watermark. */
  readonly end?: number;
  readonly logEnd?: number;
  /** The number of offsets in a segment, which is also one response. */
  readonly step?: number;
  /** What differs in the batch at a base offset; null if the batch is missing. */
  readonly changes?: Readonly<Record<number, Partial<Plain<BatchChecksum>> | 'rewritten' | null>>;
}

/** Reads a log of batches with ten offsets each. */
function read(log: Log, requested: number): Result<Plain<ReadChecksumsResponse>> {
  const { start = 0, end = 100, step = 30, changes = {}, compacted = false, corruptRanges = [] } = log;
  const from = Math.max(start, requested);
  const segment = from - (from % step);
  const upTo = Math.min(end, segment + step);
  const batches: Plain<BatchChecksum>[] = [];
  for (let at = from - (from % 10); at < upTo; at += 10) {
    const change = changes[at];
    const batch = { baseOffset: offset(at), nextOffset: offset(at + 10), leaderEpoch: 1 };
    if (change !== null) batches.push(change === 'rewritten' ? batch : { ...batch, crc: at, ...change });
  }
  return success({
    startOffset: offset(from),
    endOffset: offset(upTo),
    highWatermark: offset(end),
    logEndOffset: offset(log.logEnd ?? end),
    segmentBaseOffset: offset(segment),
    checkedBytes: batches.length,
    compacted,
    batches,
    corruptRanges: corruptRanges.filter((range) => range.startOffset >= from && range.startOffset < upTo),
  });
}

const verify = (...logs: Log[]) =>
  verifyPartition(
    logs.map((_, index) => index + 1),
    (id, from) => Promise.resolve(read(logs[id - 1]!, from)),
  );
const problems = async (...logs: Log[]) =>
  (await verify(...logs)).problems.map((each) => `${each.brokerId} ${each.kind} ${each.from}..${each.upTo}`);

describe('verifyPartition', () => {
  it('accepts replicas with different segments, log start offsets and high watermarks, and reads each once', async () => {
    const found = await verify({}, { step: 20, start: 45 }, { step: 70, end: 80 }, { end: 0 });
    expect(found.problems).toEqual([]);
    expect(found.replicas.map(({ from, upTo, bytes }) => [from, upTo, bytes])).toEqual([
      [0, 100, 10],
      [45, 100, 6],
      [0, 80, 8],
      [0, 0, 0],
    ]);
  });

  it('names the replica outside the majority, and joins adjacent batches', async () => {
    const changes = { 30: { crc: 1 }, 40: { leaderEpoch: 2 }, 90: null };
    expect(await problems({ step: 20 }, { changes }, {})).toEqual(['2 diverged 30..50', '2 diverged 90..100']);
  });

  it('never names the only replica that has a batch', async () => {
    const gap = { changes: { 30: null } };
    expect(await problems(gap, {}, gap)).toEqual(['1 diverged 30..40', '3 diverged 30..40']);
  });

  it('names all replicas if there is no majority', async () => {
    expect(await problems({}, { changes: { 0: { crc: 1 } } })).toEqual(['1 diverged 0..10', '2 diverged 0..10']);
  });

  it('accepts what compaction removed or rewrote, and compares the rest', async () => {
    const compacted = { compacted: true, changes: { 10: null, 20: 'rewritten', 50: { crc: 1 } } } as const;
    expect(await problems(compacted, { changes: { 30: null } }, {})).toEqual(['1 diverged 50..60']);
  });

  it('reports a corrupt range once, and not as a difference', async () => {
    const corruptRanges = [{ startOffset: offset(40), endOffset: offset(50), reason: 'CRC mismatch' }];
    expect(await problems({ corruptRanges, changes: { 40: null } }, {})).toEqual(['1 corrupt 40..50']);
  });

  it('lists 100 problems and counts the rest', async () => {
    const changes = Object.fromEntries(Array.from({ length: 150 }, (_, index) => [index * 20, null]));
    const found = await verify({ end: 3000, changes }, { end: 3000 }, { end: 3000 });
    expect([found.problems.length, found.problemCount]).toEqual([100, 150]);
  });

  it('ends although the high watermark keeps rising', async () => {
    const found = await verifyPartition([1], (_, from) => Promise.resolve(read({ end: from + 60 }, from)));
    expect(found.replicas).toMatchObject([{ upTo: 60 }]);
  });
});

describe('VerifyTopic', () => {
  async function cluster(handle: (from: number) => Result<Plain<ReadChecksumsResponse>>, second = { fenced: false }) {
    const fixture = new GatewayFixture();
    fixture.log.commit([broker(1), broker(2, second), ...topic('orders', 1, [1, 2])]);
    await fixture.pollReadiness(2);
    fixture.server(
      'broker1',
      9094,
      served(brokerAdminRpcs.readChecksums, ({ startOffset }) => handle(startOffset)),
    );
    return fixture;
  }

  it('retries a read of a segment that changed, and reports an unreachable replica', async () => {
    let calls = 0;
    const fixture = await cluster((from) => (++calls === 3 ? failure('OPERATION_NOT_ATTEMPTED', '') : read({}, from)));
    const stream = fixture.stream('TopicService/VerifyTopic', { name: 'topics/orders', partitionIndexes: [1] });
    await fixture.time.advance(60_000);
    const replicas = [
      { brokerId: 1, startOffset: '0', endOffset: '100', checkedBytes: '10' },
      {
        brokerId: 2,
        startOffset: '0',
        endOffset: '0',
        error: 'BROKER_NOT_AVAILABLE',
        errorMessage: expect.stringContaining('broker 2') as string,
      },
    ];
    expect(stream.messages).toEqual([{ partition: { partitionIndex: 1, replicas } }]);
    expect(stream.outcome).toEqual(success(null));
  });

  /** Returns the errors of two replicas, whose logs change with the number of reads. */
  async function errorsOf(...logs: readonly ((reads: number) => Log)[]) {
    const fixture = await GatewayFixture.with([broker(1), broker(2), ...topic('orders', 1, [1, 2])]);
    for (const [index, log] of logs.entries()) {
      let reads = 0;
      const handler = served(brokerAdminRpcs.readChecksums, ({ startOffset }) => read(log(reads++), startOffset));
      fixture.server(`broker${index + 1}`, 9094, handler);
    }
    const stream = fixture.stream('TopicService/VerifyTopic', { name: 'topics/orders', partitionIndexes: [1] });
    await fixture.time.advance(60_000);
    const [{ partition }] = stream.messages as [{ partition: { replicas: { error?: string }[] } }];
    return partition.replicas.map(({ error }) => error);
  }
  const STUCK = 'REPLICA_NOT_AVAILABLE';

  it.each<[string, Log, Log, unknown[]]>([
    ['a follower lacks committed records', {}, { end: 50 }, [undefined, STUCK]],
    ['a follower in the ISR holds back the high watermark', { end: 50, logEnd: 100 }, { end: 50 }, [STUCK, STUCK]],
    ['the log of a follower ends beyond that of the leader', {}, { logEnd: 500 }, [STUCK, STUCK]],
  ])('does not report a partition as intact if %s', async (_name, first, second, errors) => {
    expect(await errorsOf(...[first, second].map((log) => () => log))).toEqual(errors);
  });

  it.each<[string, (reads: number) => Log, (reads: number) => Log]>([
    ['always lags a little', (reads) => ({ end: 100 + 10 * reads }), (reads) => ({ end: 50 + 10 * reads })],
    ['truncates its log', () => ({}), (reads) => (reads < 5 ? { logEnd: 500 } : {})],
  ])('accepts a follower that %s', async (_name, first, second) => {
    expect(await errorsOf(first, second)).toEqual([undefined, undefined]);
  });

  it('does not wait for a fenced broker', async () => {
    const fixture = await cluster((from) => read({}, from), { fenced: true });
    const stream = fixture.stream('TopicService/VerifyTopic', { name: 'topics/orders', partitionIndexes: [1] });
    await fixture.time.advance(1_000);
    const replicas = [
      { brokerId: 1 },
      { brokerId: 2, error: 'BROKER_NOT_AVAILABLE', errorMessage: 'broker 2 is fenced' },
    ];
    expect(stream.messages).toMatchObject([{ partition: { replicas } }]);
  });

  it('stops reading when the caller cancels', async () => {
    let calls = 0;
    const fixture = await cluster((from) => {
      if (++calls === 2) stream.cancel();
      return read({}, from);
    });
    const stream = fixture.stream('TopicService/VerifyTopic', { name: 'topics/orders' });
    await fixture.time.advance(60_000);
    expect(calls).toBe(2);
  });
});

describe('DiscardCorruptRecords', () => {
  const METHOD = 'TopicService/DiscardCorruptRecords';

  const name = 'topics/orders/partitions/0';
  /** Transactions by producer: 1 has lost its marker, 2 is ongoing, 3 began after the range, 4 is in another partition. */
  const OPEN = [
    { producerId: 1, partition: 0, transactionStartOffset: 2 },
    { producerId: 2, partition: 0, transactionStartOffset: 3 },
    { producerId: 3, partition: 0, transactionStartOffset: 6 },
    { producerId: 4, partition: 1, transactionStartOffset: 1 },
  ].map((each) => ({
    ...each,
    topic: 'orders',
    producerEpoch: 0,
    lastSequence: 0,
    lastTimestamp: 1,
    coordinatorEpoch: 0,
  }));
  const ONGOING = {
    transactionalId: 'checkout',
    status: 'Ongoing',
    producerId: 2,
    producerEpoch: 0,
    timeoutMs: 1,
    startedMs: 1,
    partitions: [{ topic: 'orders', partitions: [0] }],
  };

  /** The leader's producer state is stale for the first `staleReads` reads. */
  async function cluster(reachable: readonly string[], staleReads = 0) {
    const topics = [...topic('orders', 1, [1, 2]), ...topic(TRANSACTION_TOPIC, 2, [1, 1])];
    const fixture = await GatewayFixture.with([broker(1), broker(2), ...topics]);
    const aborted: number[] = [];
    let reads = 0;
    const { listProducers, listOpenTransactions, listTransactions, abortTransaction } = transactionAdminRpcs;
    const range = { startOffset: offset(4), endOffset: offset(6) };
    const ranges = [{ ...range, corruptBytes: 70, reason: 'CRC mismatch', lost: [range] }];
    for (const name of reachable)
      fixture.server(
        name,
        9094,
        served(brokerAdminRpcs.discardCorruptRecords, () => success({ ranges })),
        served(listProducers, () =>
          reads++ < staleReads ? failure('KAFKA_STORAGE_ERROR', 'stale') : success({ producers: [] }),
        ),
        served(listOpenTransactions, () => success({ producers: reads > staleReads ? OPEN : [] })),
        served(listTransactions, () => success({ transactions: [ONGOING], loadedPartitions: [0, 1], totalCount: 1 })),
        served(abortTransaction, ({ producer }) => (aborted.push(producer.producerId), success({}))),
      );
    return { fixture, aborted };
  }

  it('aborts only the transaction that has lost its marker, once the leader has rebuilt its producer state', async () => {
    const { fixture, aborted } = await cluster(['broker1', 'broker2'], 3);
    expect(await fixture.call(METHOD, { name })).toMatchObject({ abortedTransactions: [{ startOffset: '2' }] });
    expect(aborted).toEqual([1]);
  });

  it('only names that transaction in a dry run', async () => {
    const { fixture, aborted } = await cluster(['broker1', 'broker2']);
    expect(await fixture.call(METHOD, { name, validateOnly: true })).toMatchObject({
      abortedTransactions: [{ startOffset: '2' }],
    });
    expect(aborted).toEqual([]);
  });

  it('reports the ranges, and that a transaction may remain open, if the producer state stays stale', async () => {
    const { fixture, aborted } = await cluster(['broker1', 'broker2'], Infinity);
    const transactionErrorMessage = expect.stringContaining('stale') as string;
    expect(await fixture.call(METHOD, { name })).toMatchObject({ ranges: [{}, {}], transactionErrorMessage });
    expect(aborted).toEqual([]);
  });

  it('reports the lost offsets of every replica', async () => {
    const { fixture } = await cluster(['broker1', 'broker2']);
    const lost = [{ startOffset: '4', endOffset: '6' }];
    expect(await fixture.call(METHOD, { name: 'topics/orders/partitions/0' })).toMatchObject({
      ranges: [
        { brokerId: 1, lost },
        { brokerId: 2, lost },
      ],
    });
  });

  it('requires a partition, and names the brokers that were changed before a failure', async () => {
    const { fixture } = await cluster(['broker1']);
    fixture.network.join('broker2');
    const errorOf = async (name: string) => JSON.stringify(await fixture.call(METHOD, { name }));
    expect(await errorOf('topics/orders')).toContain('must be topics/<topic>/partitions/<index>');
    expect(await errorOf('topics/orders/partitions/0')).toContain('already discarded on brokers [1]');
  });
});
