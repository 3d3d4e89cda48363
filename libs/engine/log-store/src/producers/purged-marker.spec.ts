import { producerId, timestampMs } from '@milena/model';
import { createMemoryDisk, type MemoryDisk } from '@milena/platform/testing';
import { encodeTransactionMarker } from '@milena/record-batch';
import { decodeProducerSnapshot } from '../checkpoints/producer-snapshot';
import { DEFAULT_LOG_CONFIG } from '../base/log-config';
import type { PartitionLog } from '../log/partition-log';
import { segmentFileName } from '../base/segment-files';
import { compact, later } from '../testing/keyed-log';
import { at, batch, DIR, NOW, open, valueOf } from '../testing/log-fixture';

const PRODUCER = { producerId: producerId(1), producerEpoch: 0 };
const SNAPSHOT_AT = at(3);

/** Returns a log whose newest snapshot lists an open transaction. Compaction has removed its marker at offset 4. */
async function compactedLog(disk: MemoryDisk): Promise<PartitionLog> {
  const keyed = (key: string) => ({ records: [{ key: Buffer.from(key), value: Buffer.alloc(200) }] });
  const log = open(disk, { config: DEFAULT_LOG_CONFIG });
  const append = (...batches: Buffer[]) => batches.map((each) => valueOf(log.appendAsLeader(each, 0)));
  append(batch(1, keyed('a')), batch(1, { ...PRODUCER, ...keyed('b'), baseSequence: 0, isTransactional: true }));
  append(batch(1, keyed('c')));
  log.roll();
  append(batch(1, keyed('d')));
  append(encodeTransactionMarker({ ...PRODUCER, coordinatorEpoch: 0, outcome: 'abort', timestamp: NOW }));
  log.expireProducers(timestampMs(2 * NOW));
  append(batch(1, keyed('e')));
  log.roll();
  // The segments are too large to be merged, so the snapshot stays at the base offset of one.
  log.reconfigure({ ...DEFAULT_LOG_CONFIG, segmentBytes: 850 });
  for (const ms of [0, 2000, 4000]) {
    append(batch(1, keyed(`at ${ms}`)), batch(1, keyed(`after ${ms}`)));
    log.roll();
    await compact(log, { now: later(ms) });
  }
  append(batch(1, keyed('f')), batch(1, keyed('g')));
  expect(log.purgeOffset).toBe(5);
  for (const name of disk.list(DIR))
    if (name.endsWith('.snapshot') && parseInt(name) > SNAPSHOT_AT) disk.removeFile(`${DIR}/${name}`);
  expect(disk.list(DIR)).toContain(segmentFileName(SNAPSHOT_AT, 'snapshot'));
  return log;
}

const unstableRecords = (log: PartitionLog) => log.logEndOffset - log.lastStableOffset(log.logEndOffset);

describe('a transaction whose marker compaction has removed since the producer snapshot', () => {
  it('is not reopened by a restart', async () => {
    const disk = createMemoryDisk();
    await (await compactedLog(disk)).abandon();
    expect(unstableRecords(open(disk, { recoveryPoint: SNAPSHOT_AT }))).toBe(0);
  });

  it.each([5, 13])('is not reopened by a truncation to offset %d', async (to) => {
    const log = await compactedLog(createMemoryDisk());
    log.truncateTo(at(to));
    expect(unstableRecords(log)).toBe(0);
  });

  it('is not reopened by a change of the first local epoch of a mirror', async () => {
    const log = await compactedLog(createMemoryDisk());
    log.markMirrored(0);
    expect(unstableRecords(log)).toBe(0);
  });

  it('is not open in a snapshot that is rebuilt for an upload', async () => {
    const log = await compactedLog(createMemoryDisk());
    const source = valueOf(await log.tiering.uploadSource(SNAPSHOT_AT, log.logEndOffset))!;
    const producers = decodeProducerSnapshot(source.producerSnapshot);
    expect(producers.filter((each) => each.currentTxnFirstOffset >= 0)).toEqual([]);
  });

  it('is not open in the future log of a tiered log that begins at the snapshot', async () => {
    const log = await compactedLog(createMemoryDisk());
    const remote = { startOffset: at(0), endOffset: SNAPSHOT_AT, lastEpoch: 0, maxTimestamp: NOW };
    log.tiering.enable({ ...remote, version: 1, sizeBytes: 1, segmentCount: 1, manifest: 'm' });
    const limits = { retentionMs: undefined, retentionBytes: 0 };
    const confirm = () => Promise.resolve(true);
    await log.tiering.deleteUploadedSegments({ limits, now: NOW, uploadedEnd: () => SNAPSHOT_AT, confirm });
    const future = open(createMemoryDisk());
    await future.tiering.startCopyOf(log.tiering);
    expect([future.logEndOffset, unstableRecords(future)]).toEqual([SNAPSHOT_AT, 0]);
  });
});
