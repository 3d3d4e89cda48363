import { materializeBytes } from '@milena/bytes';
import { NO_EPOCH, offset } from '@milena/model';
import { noMeter, type Meter } from '@milena/platform';
import { batchesOf, decodeRecords, encodeBatch } from '@milena/record-batch';
import type { AppendOutcome } from '../produce/append-request';
import { TOPIC } from '../testing/cluster-fixture';
import { endTransaction, replicaOn, writeInTransaction } from '../testing/transactional-writes';
import { ReplicaFixture } from '../testing/replica-fixture';

const PARTITION = { topic: TOPIC.name, partition: 0 };
/** A value of which ten fill a segment. */
const FILLING = 'x'.repeat(100_000);
const BACKOFF_MS = 15_000;
const MINUTE = 60_000;

type Rows = readonly (readonly [key: string, value: string | null])[];

/** Starts brokers that all replicate one compacted topic, led by broker 1. */
async function compactedOn(
  ids: readonly number[],
  topic: Record<string, string> = {},
  server: Record<string, string> = {},
  meter: Meter = noMeter,
): Promise<ReplicaFixture> {
  const fixture = new ReplicaFixture({ config: server, meter });
  await fixture.start(...ids);
  fixture.createTopic(ids, {}, { 'segment.bytes': String(1 << 20), 'cleanup.policy': 'compact', ...topic });
  await fixture.time.advance(100);
  return fixture;
}

async function write(fixture: ReplicaFixture, rows: Rows, id = 1): Promise<void> {
  for (const [key, value] of rows) {
    const batches = encodeBatch({
      baseOffset: offset(0),
      partitionLeaderEpoch: NO_EPOCH,
      timestamp: fixture.time.clock.wallMs(),
      records: [{ key: Buffer.from(key), value: value === null ? null : Buffer.from(value) }],
    });
    let outcome: AppendOutcome | undefined;
    const entries = [{ topicPartition: PARTITION, batches }];
    const { replicaManager } = fixture.broker(id).server.context;
    replicaManager.append(
      { acks: -1, timeoutMs: 30_000, entries, onWaiting() {}, onWork() {} },
      ([only]) => (outcome = only),
    );
    await fixture.time.runUntil(() => outcome !== undefined, 60_000);
    expect(outcome?.error).toBe('NONE');
  }
}

/** Produces `count` records, cycling through `keys`. */
async function fill(fixture: ReplicaFixture, keys: readonly string[], count: number, id = 1): Promise<void> {
  const rows = Array.from({ length: count }, (_, index) => [keys[index % keys.length]!, FILLING] as const);
  await write(fixture, rows, id);
}

/** Consumes from the beginning and returns `offset key` per record, with a minus sign for a tombstone. */
async function read(fixture: ReplicaFixture, id: number): Promise<readonly string[]> {
  const found: string[] = [];
  for (let from = 0; ;) {
    const outcome = await fixture.fetched(id, from);
    expect(outcome.error).toBe('NONE');
    const batches = [...batchesOf(materializeBytes(outcome.records))];
    const last = batches.at(-1);
    if (last === undefined) return found;
    for (const { bytes } of batches) {
      for (const record of decodeRecords(bytes)) {
        if (record.offset >= from)
          found.push(`${record.offset} ${String(record.key)}${record.value === null ? '-' : ''}`);
      }
    }
    from = last.header.nextOffset;
  }
}

function lead(fixture: ReplicaFixture, id: number): Promise<void> {
  fixture.changePartition({ leader: id });
  return fixture.time.advance(100);
}

describe('a compacted topic', () => {
  it('retains the latest value of each key at its original offset on every replica', async () => {
    const fixture = await compactedOn([1, 2]);
    await fill(fixture, ['a', 'b', 'c'], 30);
    expect(await read(fixture, 1)).toHaveLength(30);
    await fixture.time.advance(BACKOFF_MS + 100);
    // The active segment is not compacted.
    const expected = [
      '17 c',
      '18 a',
      '19 b',
      ...Array.from({ length: 10 }, (_, index) => `${20 + index} ${'cab'[index % 3]}`),
    ];
    expect(await read(fixture, 1)).toEqual(expected);
    await lead(fixture, 2);
    expect(await read(fixture, 2)).toEqual(expected);
    await fill(fixture, ['d'], 1, 2);
    expect(await read(fixture, 2)).toEqual([...expected, '30 d']);
  });

  it('continues compaction after a restart, and a deleted key does not reappear', async () => {
    const fixture = await compactedOn([1], { 'delete.retention.ms': String(MINUTE) });
    await write(fixture, [['gone', 'value']]);
    await fill(fixture, ['a', 'b'], 12);
    await fixture.time.advance(BACKOFF_MS + 100);
    await write(fixture, [['gone', null]]);
    await fill(fixture, ['a', 'b'], 25);
    await fixture.time.advance(BACKOFF_MS + 100);
    expect((await read(fixture, 1)).filter((each) => each.includes('gone'))).toEqual(['13 gone-']);
    fixture.kill(1, 'power');
    await fixture.start(1);
    await lead(fixture, 1);
    await fixture.time.advance(MINUTE);
    await fill(fixture, ['a', 'b'], 40);
    await fixture.time.advance(BACKOFF_MS + 100);
    expect((await read(fixture, 1)).filter((each) => each.includes('gone'))).toEqual([]);
  });

  it('is not compacted below min.cleanable.dirty.ratio until max.compaction.lag.ms has passed', async () => {
    const fixture = await compactedOn([1], {
      'min.cleanable.dirty.ratio': '0.9',
      'max.compaction.lag.ms': String(5 * MINUTE),
    });
    await fill(fixture, ['a', 'b'], 25);
    await fixture.time.advance(BACKOFF_MS + 100);
    const once = await read(fixture, 1);
    expect(once.length).toBeLessThan(10);
    await fill(fixture, ['a', 'b'], 10);
    await fixture.time.advance(BACKOFF_MS + 100);
    expect(await read(fixture, 1)).toHaveLength(once.length + 10);
    await fixture.time.advance(5 * MINUTE);
    expect((await read(fixture, 1)).length).toBeLessThan(once.length + 10);
  });

  it('keeps records for min.compaction.lag.ms', async () => {
    const fixture = await compactedOn([1], { 'min.compaction.lag.ms': String(5 * MINUTE) });
    await fill(fixture, ['a'], 25);
    await fixture.time.advance(4 * MINUTE);
    expect(await read(fixture, 1)).toHaveLength(25);
    await fixture.time.advance(2 * MINUTE);
    expect((await read(fixture, 1)).length).toBeLessThan(10);
  });

  it('is not compacted beyond the high watermark', async () => {
    const fixture = await compactedOn([1, 2], { 'min.insync.replicas': '1' });
    await fill(fixture, ['a'], 5);
    fixture.network.block('host2', 'host1');
    const { replicaManager } = fixture.broker(1).server.context;
    const batches = (): Buffer =>
      encodeBatch({
        baseOffset: offset(0),
        partitionLeaderEpoch: NO_EPOCH,
        timestamp: fixture.time.clock.wallMs(),
        records: [{ key: Buffer.from('a'), value: Buffer.from(FILLING) }],
      });
    for (let index = 0; index < 20; index += 1) {
      replicaManager.append(
        {
          acks: 1,
          timeoutMs: 1000,
          entries: [{ topicPartition: PARTITION, batches: batches() }],
          onWaiting() {},
          onWork() {},
        },
        () => undefined,
      );
    }
    await fixture.time.advance(BACKOFF_MS + 100);
    expect(await read(fixture, 1)).toHaveLength(5);
  });

  it('is not compacted when log.cleaner.enable is false', async () => {
    const fixture = await compactedOn([1], {}, { 'log.cleaner.enable': 'false' });
    await fill(fixture, ['a'], 25);
    await fixture.time.advance(5 * MINUTE);
    expect(await read(fixture, 1)).toHaveLength(25);
  });

  it('is compacted no faster than log.cleaner.io.max.bytes.per.second', async () => {
    const fixture = await compactedOn([1], {}, { 'log.cleaner.io.max.bytes.per.second': '100000' });
    await fill(fixture, ['a'], 25);
    // The cleaner reads two 1 MiB segments before it replaces the first.
    await fixture.time.advance(BACKOFF_MS + 20_000);
    expect(await read(fixture, 1)).toHaveLength(25);
    await fixture.time.advance(40_000);
    expect((await read(fixture, 1)).length).toBeLessThan(25);
  });

  it('is compacted without a limit when log.cleaner.io.max.bytes.per.second is negative', async () => {
    const fixture = await compactedOn([1], {}, { 'log.cleaner.io.max.bytes.per.second': '-1' });
    await fill(fixture, ['a'], 25);
    await fixture.time.advance(BACKOFF_MS + 100);
    expect((await read(fixture, 1)).length).toBeLessThan(25);
  });

  it.each([
    [3_000_000, true],
    [900_000, false],
  ])('on a full disk with %i of 4,000,000 reserved bytes free is compacted: %s', async (freeBytes, isCompacted) => {
    const fixture = await compactedOn([1], {}, { 'log.dir.reserve.bytes': '4000000' });
    await fill(fixture, ['a'], 45);
    fixture.disk(1).setCapacity(fixture.disk(1).usedBytes() + freeBytes);
    await fixture.time.advance(1_000);
    expect(fixture.broker(1).server.replicas().directories.isAnyFull).toBe(true);
    await fixture.time.advance(BACKOFF_MS + 2 * MINUTE);
    expect([(await read(fixture, 1)).length < 45, !fixture.broker(1).server.replicas().directories.isAnyFull]).toEqual([
      isCompacted,
      isCompacted,
    ]);
  });

  it('stays writable when compaction fails, and the failure is logged once', async () => {
    const fixture = await compactedOn([1]);
    await fill(fixture, ['a'], 25);
    fixture.disk(1).flipBits(`/data/${TOPIC.name}-0/00000000000000000000.log`, 500, 1);
    await fixture.time.advance(BACKOFF_MS + 100);
    const { lines } = fixture.broker(1).logger;
    expect(lines.filter(({ message }) => message.startsWith('failed to compact log,'))).toHaveLength(1);
    await fixture.time.advance(BACKOFF_MS);
    expect(lines.filter(({ message }) => message.startsWith('failed to compact log,'))).toHaveLength(1);
    await fill(fixture, ['a'], 1);
    expect(
      fixture
        .disk(1)
        .list(`/data/${TOPIC.name}-0`)
        .filter((name) => name.endsWith('.cleaned')),
    ).toEqual([]);
  });
});

describe('a replica that is away for longer than delete.retention.ms', () => {
  const RETENTION = { 'delete.retention.ms': '1000', 'min.cleanable.dirty.ratio': '0.01' };
  /** Until a producer expires, its last batch stays in the log, and with it the marker. */
  const EXPIRY = { 'producer.id.expiration.ms': '1000', 'log.retention.check.interval.ms': '1000' };
  const discards = (fixture: ReplicaFixture) =>
    fixture.broker(3).logger.lines.filter(({ message }) => message.startsWith('discarding log'));

  /** Writes enough for three compactions, between which delete.retention.ms passes. */
  async function compactRepeatedly(fixture: ReplicaFixture): Promise<void> {
    for (let round = 0; round < 3; round += 1) {
      await fill(fixture, ['a'], 11, fixture.partition.leader);
      await fixture.time.advance(BACKOFF_MS + 100);
    }
  }

  async function stopBroker3(fixture: ReplicaFixture): Promise<void> {
    await fixture.time.advance(1000);
    fixture.kill(3);
    fixture.changePartition({ isr: [1, 2] });
    await fixture.time.advance(100);
  }

  /** Starts broker 3, lets it catch up and makes it the leader. */
  async function returnAndLead(fixture: ReplicaFixture): Promise<void> {
    await fixture.start(3);
    await fixture.time.runUntil(() => fixture.partition.isr.includes(3), MINUTE);
    await lead(fixture, 3);
    await fixture.time.advance(1000);
  }

  const deletedKey = async (fixture: ReplicaFixture, id: number) =>
    (await read(fixture, id)).filter((each) => each.includes('gone'));

  /** Brokers 1 and 2 have compacted a tombstone that broker 3 lacks. */
  async function missedTombstone(meter = noMeter): Promise<ReplicaFixture> {
    const fixture = await compactedOn([1, 2, 3], RETENTION, {}, meter);
    await write(fixture, [['gone', 'value']]);
    await stopBroker3(fixture);
    await write(fixture, [['gone', null]]);
    await compactRepeatedly(fixture);
    return fixture;
  }

  it.each(['the leader', 'a former follower', 'a restarted leader'])('gets a tombstone from %s', async (source) => {
    const fixture = await missedTombstone();
    if (source === 'a former follower') await lead(fixture, 2);
    if (source === 'a restarted leader') {
      fixture.kill(1);
      await fixture.start(1);
      fixture.changePartition({ leader: 1, isr: [1, 2] });
      await fixture.time.advance(1000);
    }
    await compactRepeatedly(fixture);
    await returnAndLead(fixture);
    expect((await deletedKey(fixture, 3)).at(-1)).toBe('1 gone-');
    expect(discards(fixture)).toEqual([]);
    await compactRepeatedly(fixture);
    for (const id of [1, 2, 3]) {
      await lead(fixture, id);
      await fixture.time.advance(1000);
      expect(await deletedKey(fixture, id)).toEqual([]);
    }
  });

  it.each(['abort', 'commit'] as const)('gets the %s marker of its open transaction', async (outcome) => {
    const fixture = await compactedOn([1, 2, 3], RETENTION, EXPIRY);
    await write(fixture, [['a', 'the first batch of a leader epoch stays too']]);
    await writeInTransaction(fixture, 'a', 0);
    await stopBroker3(fixture);
    await endTransaction(fixture, outcome);
    await compactRepeatedly(fixture);
    await compactRepeatedly(fixture);
    await returnAndLead(fixture);
    const replica = replicaOn(fixture, 3);
    expect(replica.readableEnd('committed')).toBe(replica.log.logEndOffset);
  });

  it('is named by the leader as the reason why tombstones are retained', async () => {
    const fixture = await missedTombstone();
    const warnings = fixture.broker(1).logger.lines.filter(({ message }) => message.startsWith('retaining expired'));
    expect(warnings.at(-1)).toMatchObject({ facts: { topic: TOPIC.name, replicas: [3] } });
  });

  it('is no longer named once it is in sync and only one compaction behind', async () => {
    const fixture = await compactedOn([1, 2, 3], { 'delete.retention.ms': '1' });
    const warnings = () => fixture.broker(1).logger.lines.filter(({ message }) => message.startsWith('retaining'));
    await stopBroker3(fixture);
    await write(fixture, [['gone', null]]);
    await fill(fixture, ['a'], 21);
    await fixture.time.advance(BACKOFF_MS + 5_000);
    await fixture.start(3);
    await fixture.time.runUntil(() => fixture.partition.isr.includes(3), MINUTE);
    await fill(fixture, ['a'], 21);
    await fixture.time.advance(2 * BACKOFF_MS);
    expect(warnings()).toEqual([]);
  });

  it('is counted in milena_log_cleaner_partitions_awaiting_replica until it has compacted its log', async () => {
    const gauges: (() => unknown)[] = [];
    const gauge: Meter['gauge'] = (name, _help, read) => {
      if (name === 'milena_log_cleaner_partitions_awaiting_replica') gauges.push(read);
    };
    const fixture = await missedTombstone({ ...noMeter, gauge });
    const samples = () => gauges.slice(0, 2).map((read) => read());
    expect(samples()).toEqual([[{ labels: { replica: '3' }, value: 1 }], []]);
    await fixture.start(3);
    await fixture.time.runUntil(() => fixture.partition.isr.includes(3), MINUTE);
    expect(samples()).toEqual([[{ labels: { replica: '3' }, value: 1 }], []]);
    await fill(fixture, ['a'], 11);
    await fixture.time.advance(2 * BACKOFF_MS);
    expect(samples()).toEqual([[], []]);
  });

  it('no longer retains tombstones once a reassignment has removed it', async () => {
    const fixture = await missedTombstone();
    const change = { topicId: TOPIC.id, partitionId: 0, replicas: [1, 2] };
    fixture.log.append([
      { type: 'PartitionChangeRecord', ...change, directories: fixture.partitionDirectories([1, 2]) },
    ]);
    await compactRepeatedly(fixture);
    expect(await deletedKey(fixture, 1)).toEqual([]);
  });

  async function reassign(fixture: ReplicaFixture, replicas: readonly number[]): Promise<void> {
    fixture.controller.reassign(TOPIC.name, replicas);
    await fixture.time.advance(1000);
    expect(fixture.partition.replicas).toEqual(replicas);
  }

  /** Removes broker 3, which is down, from the partition, and lets the others remove what it has missed. */
  async function compactWithoutBroker3(fixture: ReplicaFixture): Promise<void> {
    await reassign(fixture, [1, 2]);
    await compactRepeatedly(fixture);
    await compactRepeatedly(fixture);
  }

  it.each(['the leader', 'a former follower', 'a restarted leader', 'a new replica'])(
    'and is removed and added again meanwhile, does not retain a key that %s has deleted',
    async (source) => {
      const fixture = await missedTombstone();
      await compactWithoutBroker3(fixture);
      if (source === 'a former follower') await lead(fixture, 2);
      if (source === 'a restarted leader') {
        fixture.kill(1, 'power');
        await fixture.start(1);
        fixture.changePartition({ leader: 1, isr: [1, 2] });
      }
      if (source === 'a new replica') {
        await fixture.start(4);
        await reassign(fixture, [4]);
      }
      await reassign(fixture, [...fixture.partition.replicas, 3]);
      await returnAndLead(fixture);
      expect(await deletedKey(fixture, 3)).toEqual([]);
      expect(discards(fixture)).toHaveLength(1);
      expect(replicaOn(fixture, 3).log.logEndOffset).toBe(101);
    },
  );

  it('and is removed and added again meanwhile, does not retain an open transaction', async () => {
    const fixture = await compactedOn([1, 2, 3], RETENTION, EXPIRY);
    await write(fixture, [['a', 'the first batch of a leader epoch stays too']]);
    await writeInTransaction(fixture, 'a', 0);
    await stopBroker3(fixture);
    await endTransaction(fixture, 'abort');
    await compactWithoutBroker3(fixture);
    await reassign(fixture, [1, 2, 3]);
    await returnAndLead(fixture);
    const replica = replicaOn(fixture, 3);
    expect(replica.readableEnd('committed')).toBe(replica.log.logEndOffset);
  });

  /** Broker 3 has copied a transaction's batch from broker 1, but not its marker. Broker 2 has removed both. */
  async function copiedHalfOfTransaction(): Promise<ReplicaFixture> {
    const fixture = await compactedOn([1, 2], RETENTION, { ...EXPIRY, 'replica.fetch.max.bytes': '1' });
    await write(fixture, [['a', 'the first batch of a leader epoch stays too']]);
    await writeInTransaction(fixture, 'a', 0);
    await fill(fixture, ['b'], 1);
    await endTransaction(fixture, 'abort');
    // Broker 1 retains the batch for a producer that has not expired there yet.
    replicaOn(fixture, 1).log.expireProducers = () => undefined;
    await compactRepeatedly(fixture);
    await compactRepeatedly(fixture);
    await fixture.start(3);
    fixture.controller.reassign(TOPIC.name, [1, 2, 3]);
    const hosted = () => fixture.partition.replicas.includes(3) && fixture.disk(3).exists(`/data/${TOPIC.name}-0`);
    await fixture.time.runUntil(() => hosted() && replicaOn(fixture, 3).log.logEndOffset === 2, MINUTE);
    fixture.network.block('host3', 'host1');
    await fixture.time.advance(100);
    expect(Array.from(replicaOn(fixture, 3).log.producers())).toMatchObject([{ currentTxnFirstOffset: 1 }]);
    return fixture;
  }

  it.each([false, true])(
    'or is new, ends a transaction whose marker its next leader has removed (restarted: %s)',
    async (isRestarted) => {
      const fixture = await copiedHalfOfTransaction();
      if (isRestarted) fixture.kill(3);
      await lead(fixture, 2);
      if (isRestarted) await fixture.start(3);
      await fixture.time.runUntil(() => fixture.partition.isr.includes(3), MINUTE);
      await fixture.time.advance(1000);
      const replica = replicaOn(fixture, 3);
      expect(replica.readableEnd('committed')).toBe(replicaOn(fixture, 2).log.logEndOffset);
    },
  );
});
