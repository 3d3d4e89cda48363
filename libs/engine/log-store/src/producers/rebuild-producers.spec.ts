import { producerId, timestampMs } from '@milena/model';
import { createMemoryDisk, type MemoryDisk } from '@milena/platform/testing';
import { encodeTransactionMarker } from '@milena/record-batch';
import { DEFAULT_LOG_CONFIG } from '../base/log-config';
import type { PartitionLog } from '../log/partition-log';
import { compact, later } from '../testing/keyed-log';
import { abortedIn, at, batch, DIR, idempotent, logName, NOW, open, valueOf } from '../testing/log-fixture';

const ID = producerId(1);
const MAGIC_AT = 16;
const idsOf = (log: PartitionLog) => [...log.producers()].map((each) => each.producerId);
const filler = (bytes: number) => batch(1, { records: [{ value: Buffer.alloc(bytes) }] });

/** Returns the producer's state after a clean shutdown: its epoch and the sequences that it may retry. */
async function afterStop(segments: readonly (readonly Buffer[])[]) {
  const disk = createMemoryDisk();
  const log = open(disk, { config: DEFAULT_LOG_CONFIG });
  for (const batches of segments) {
    for (const each of batches) valueOf(log.appendAsLeader(each, 0));
    log.roll();
  }
  await log.close();
  const entry = open(disk, { config: DEFAULT_LOG_CONFIG, cleanShutdown: true }).producer(ID);
  return { epoch: entry?.epoch, sequences: entry?.batches.map(({ lastSequence }) => lastSequence) };
}

describe("a producer's batches before the snapshot", () => {
  const first = () => [idempotent(1, 0), idempotent(1, 1)];

  it('are restored however much other producers have written since, so that every retry is a duplicate', async () => {
    const seven = Array.from({ length: 7 }, (_, sequence) => idempotent(1, sequence));
    const large = () => filler(600_000);
    expect((await afterStop([seven, [large(), large()], [large()]])).sequences).toEqual([2, 3, 4, 5, 6]);
  });

  it('are not restored from an epoch that a marker has ended', async () => {
    const marker = encodeTransactionMarker({
      producerId: ID,
      producerEpoch: 1,
      coordinatorEpoch: 0,
      outcome: 'abort',
      timestamp: NOW,
    });
    expect(await afterStop([[...first(), marker]])).toEqual({ epoch: 1, sequences: [] });
  });

  it('are restored although the scrubber could not read their segment', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    for (const each of first()) valueOf(log.appendAsLeader(each, 0));
    log.roll();
    valueOf(log.appendAsLeader(idempotent(1, 2), 0));
    disk.fail({ operation: 'pread', pathIncludes: logName(0), code: 'EIO', times: Infinity });
    valueOf(await log.integrity.scan(at(0), () => Promise.resolve(true)));
    log.truncateTo(at(2));
    expect(log.producer(ID)?.batches).toMatchObject([{ lastSequence: 0 }, { lastSequence: 1 }]);
  });
});

it('the truncation of a marker reopens its transaction, also after every producer has expired', () => {
  const log = open();
  const producer = { producerId: ID, producerEpoch: 0 };
  const abort = () => encodeTransactionMarker({ ...producer, coordinatorEpoch: 0, outcome: 'abort', timestamp: NOW });
  valueOf(log.appendAsLeader(batch(1, { ...producer, baseSequence: 0, isTransactional: true }), 0));
  valueOf(log.appendAsLeader(abort(), 0));
  log.expireProducers(timestampMs(2 * NOW));
  expect([...log.producers()]).toEqual([]);
  log.truncateTo(at(1));
  expect(log.lastStableOffset(at(1))).toBe(0);
  valueOf(log.appendAsLeader(abort(), 1));
  expect(abortedIn(log, at(0), at(2))).toMatchObject([{ producerId: ID, firstOffset: 0, lastOffset: 1 }]);
});

it('a truncation and a restart both replay the batches from the log start offset', async () => {
  const disk = createMemoryDisk();
  const log = open(disk);
  for (const id of [1, 2, 3]) valueOf(log.appendAsLeader(idempotent(1, 0, 0, id), 0));
  valueOf(log.deleteRecordsBefore(at(1)));
  log.truncateTo(at(2));
  expect(idsOf(log)).toEqual([2]);
  await log.abandon();
  expect(idsOf(open(disk, { logStartOffset: at(1) }))).toEqual([2]);
});

describe('the snapshot of a compacted log', () => {
  const PRODUCER = { producerId: ID, producerEpoch: 0 };
  const keyed = () => batch(1, { records: [{ key: Buffer.from('key'), value: Buffer.from('value') }] });
  const transactional = () => batch(1, { ...PRODUCER, baseSequence: 0, isTransactional: true });

  it('is ignored if compaction has since removed the marker of a transaction that is open in it', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    for (const each of [transactional(), idempotent(1, 0, 0, 2)]) valueOf(log.appendAsLeader(each, 0));
    log.roll();
    const abort = encodeTransactionMarker({ ...PRODUCER, coordinatorEpoch: 0, outcome: 'abort', timestamp: NOW });
    // Compaction retains the first and the last batch of a segment, so neither is the marker.
    for (const each of [keyed(), abort]) valueOf(log.appendAsLeader(each, 0));
    valueOf(log.deleteRecordsBefore(at(2)));
    log.expireProducers(timestampMs(2 * NOW));
    for (const ms of [0, 2000]) {
      valueOf(log.appendAsLeader(keyed(), 0));
      log.roll();
      await compact(log, { now: later(ms) });
    }
    expect(log.purgeOffset).toBe(4);
    await log.abandon();
    expect(open(disk, { recoveryPoint: at(2) }).lastStableOffset(at(6))).toBe(6);
  });

  it.each([
    ['it has no open transaction', () => batch(1), 3],
    ['compaction has not passed it', transactional, 2],
  ])('restores a producer whose batches are deleted if %s', async (_name, second, firstDirtyOffset) => {
    const disk = createMemoryDisk();
    const log = open(disk);
    for (const each of [idempotent(1, 0, 0, 2), second()]) valueOf(log.appendAsLeader(each, 0));
    log.roll();
    valueOf(log.appendAsLeader(batch(1), 0));
    await log.abandon();
    const offsets = { logStartOffset: at(1), recoveryPoint: at(2), firstDirtyOffset: at(firstDirtyOffset) };
    expect(idsOf(open(disk, offsets))).toContain(2);
  });
});

describe('with the log start offset inside a batch', () => {
  const PRODUCER = { producerId: ID, producerEpoch: 0 };
  const transactional = () => batch(2, { ...PRODUCER, baseSequence: 0, isTransactional: true });

  /** Returns the log after a crash, which makes it replay its batches. */
  async function recovered(batches: readonly Buffer[]) {
    const disk = createMemoryDisk();
    const log = open(disk);
    for (const each of batches) valueOf(log.appendAsLeader(each, 0));
    await log.abandon();
    return open(disk, { logStartOffset: at(1) });
  }

  it('a retry of that batch is a duplicate after a restart', async () => {
    const log = await recovered([idempotent(2, 0)]);
    valueOf(log.appendAsLeader(idempotent(2, 0), 0));
    expect(log.logEndOffset).toBe(2);
  });

  it('a retry of that batch is a duplicate after a truncation', () => {
    const log = open();
    for (const each of [idempotent(2, 0), batch(1)]) valueOf(log.appendAsLeader(each, 0));
    valueOf(log.deleteRecordsBefore(at(1)));
    log.truncateTo(at(2));
    valueOf(log.appendAsLeader(idempotent(2, 0), 0));
    expect(log.logEndOffset).toBe(2);
  });

  it('its transaction stays open after a restart', async () => {
    expect((await recovered([transactional()])).lastStableOffset(at(2))).toBe(1);
  });

  it('its transaction stays aborted after a restart', async () => {
    const abort = encodeTransactionMarker({ ...PRODUCER, coordinatorEpoch: 0, outcome: 'abort', timestamp: NOW });
    const log = await recovered([transactional(), abort]);
    expect(abortedIn(log, at(1), at(3))).toMatchObject([{ producerId: ID, firstOffset: 0, lastOffset: 2 }]);
  });
});

describe('with a closed segment at offset 2 and no snapshot at its end', () => {
  const BATCH_BYTES = idempotent(1, 0).length;
  const SEGMENT = `${DIR}/${logName(2)}`;
  const STOPPED = { config: DEFAULT_LOG_CONFIG, cleanShutdown: true, isCheckpointed: true };

  /** The segment has sequences 0 to 3. A restart after the first two has left a snapshot at offset 4. */
  async function written(retainsSnapshot: boolean): Promise<MemoryDisk> {
    const disk = createMemoryDisk();
    const before = open(disk, STOPPED);
    valueOf(before.appendAsLeader(batch(2), 0));
    before.roll();
    for (const each of [idempotent(1, 0), idempotent(1, 1)]) valueOf(before.appendAsLeader(each, 0));
    await before.close();
    // The last batch gets entries in both indexes, so that checking the indexes at startup reads no earlier batch.
    const tail = [filler(5_000), batch(1, { timestamp: timestampMs(NOW + 1) })];
    const after = open(disk, STOPPED);
    for (const each of [idempotent(1, 2), idempotent(1, 3), ...tail]) valueOf(after.appendAsLeader(each, 0));
    after.roll();
    await after.close();
    const isObsolete = (name: string) => name.endsWith('.snapshot') && !(retainsSnapshot && parseInt(name) === 4);
    for (const name of disk.list(DIR).filter(isObsolete)) disk.removeFile(`${DIR}/${name}`);
    return disk;
  }

  const sequencesOf = (disk: MemoryDisk) =>
    open(disk, STOPPED)
      .producer(ID)
      ?.batches.map(({ lastSequence }) => lastSequence);

  it('the batches on both sides of a snapshot are restored', async () => {
    expect(sequencesOf(await written(true))).toEqual([0, 1, 2, 3]);
  });

  it.each([
    ['below', 0x04],
    ['above', 0x40],
  ])('a batch whose corrupt base offset is %s the segment is ignored', async (_name, mask) => {
    const disk = await written(false);
    disk.flipBits(SEGMENT, 2 * BATCH_BYTES + 7, mask);
    expect(sequencesOf(disk)).toEqual([0, 1, 3]);
  });

  it('a corrupt batch is ignored by a truncation to the end of the segment', async () => {
    const disk = await written(false);
    const log = open(disk, STOPPED);
    valueOf(log.appendAsLeader(batch(1), 0));
    disk.flipBits(SEGMENT, 3 * BATCH_BYTES - 1, 1);
    log.truncateTo(at(8));
    expect(log.producer(ID)?.batches.map(({ lastSequence }) => lastSequence)).toEqual([0, 1, 3]);
  });

  it('an invalid header that ends the replay marks the segment for repair', async () => {
    const disk = await written(false);
    disk.flipBits(SEGMENT, 2 * BATCH_BYTES + MAGIC_AT, 0x40);
    expect(open(disk, STOPPED).integrity.corruptRanges()).toMatchObject([{ from: 2, upTo: 8 }]);
  });

  it.each([true, false])('the log loads after a bit flip before the snapshot; with index: %s', async (hasIndex) => {
    for (let position = 0; position < 4 * BATCH_BYTES; position += 1) {
      const disk = await written(true);
      disk.flipBits(SEGMENT, position, 0x40);
      if (!hasIndex) disk.removeFile(SEGMENT.replace('.log', '.index'));
      expect([position, open(disk, STOPPED).logEndOffset]).toEqual([position, 8]);
    }
  });
});
