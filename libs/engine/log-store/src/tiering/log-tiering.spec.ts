import { producerId, timestampMs, type Offset, type RemoteLogState } from '@milena/model';
import { silentLogger, type Disk } from '@milena/platform';
import { createMemoryDisk, createVirtualTime, type MemoryDisk } from '@milena/platform/testing';
import { batchesOf, encodeTransactionMarker, type TransactionOutcome } from '@milena/record-batch';
import { decodeProducerSnapshot } from '../checkpoints/producer-snapshot';
import { ScanInterrupted } from '../integrity/segment-reader';
import { LEADER_EPOCH_FILE } from '../state/log-flusher';
import { newPartitionLog } from '../log/new-partition-log';
import type { PartitionLog } from '../log/partition-log';
import { segmentFileName } from '../base/segment-files';
import { openQueuedLog } from '../testing';
import { compact, TableWriter } from '../testing/keyed-log';
import {
  at,
  batch,
  corruptFile,
  DIR,
  fill,
  idempotent,
  logName,
  NOW,
  open,
  readNow,
  SMALL,
  TOPIC_ID,
  valueOf,
  withFiles,
  diskOf,
} from '../testing/log-fixture';
import type { LocalRetention } from './delete-uploaded-segments';
import { producersAt } from './producers-at';
import type { LogBase } from './restart-log';
import { findUploadSource, type UploadSource } from './upload-source';

const BATCH_BYTES = batch(2).length;
const KEEP_NOTHING = { retentionMs: undefined, retentionBytes: 0 };

function remote(endOffset: number, lastEpoch: number, startOffset = 0): RemoteLogState {
  const offsets = { startOffset: at(startOffset), endOffset: at(endOffset) };
  return { ...offsets, lastEpoch, version: 2, sizeBytes: 1, segmentCount: 1, maxTimestamp: NOW, manifest: 'm' };
}

/** A tiered log with the segments 0..9 (epoch 0, producer 1), 10..19 (epoch 1) and 20..23 (epoch 2). */
function threeSegments(disk = createMemoryDisk(), { isTiered = true } = {}): PartitionLog {
  const log = open(disk);
  if (isTiered) log.tiering.enable(remote(0, -1));
  valueOf(log.appendAsLeader(idempotent(2, 0), 0));
  fill(log, 4);
  log.roll();
  fill(log, 5, { epoch: 1 });
  log.roll();
  fill(log, 2, { epoch: 2 });
  return log;
}

async function sourceFrom(log: PartitionLog, from: number): Promise<UploadSource> {
  return valueOf(await log.tiering.uploadSource(at(from), log.logEndOffset))!;
}

/** Returns the base offsets of the batches of a source, and its error. */
async function drain(source: UploadSource): Promise<(number | string)[]> {
  const found: (number | string)[] = [];
  for await (const slice of source.slices()) {
    if (slice.ok) found.push(...[...batchesOf(slice.value)].map(({ header }) => header.baseOffset));
    else found.push(slice.error.code);
  }
  return found;
}

function deleteBelow(log: PartitionLog, end: number, changes: Partial<LocalRetention> = {}): Promise<number> {
  return log.tiering.deleteUploadedSegments({
    limits: KEEP_NOTHING,
    now: NOW,
    uploadedEnd: () => at(end),
    confirm: () => Promise.resolve(true),
    ...changes,
  });
}

function removeSnapshots(disk: Disk, ...offsets: number[]): void {
  for (const each of offsets) disk.removeFile(`${DIR}/${segmentFileName(at(each), 'snapshot')}`);
}

const hasSnapshot = (disk: MemoryDisk, offset: number) =>
  disk.exists(`${DIR}/${segmentFileName(at(offset), 'snapshot')}`);

/** Runs `change` while `work` waits for its first read or sync. */
async function during(disk: MemoryDisk, work: () => Promise<unknown>, change: () => unknown) {
  disk.stall();
  const result = work();
  await new Promise(setImmediate);
  change();
  disk.unstall();
  return result;
}

const producerIds = (snapshot: Buffer) => decodeProducerSnapshot(snapshot).map((each) => each.producerId);
const epochsAt = (log: PartitionLog, ...offsets: number[]) => offsets.map((each) => log.epochAt(at(each)));

describe('the upload source of a log', () => {
  it('KAFKA-16890: begins at the remote end, also inside a segment', async () => {
    const source = await sourceFrom(threeSegments(), 14);
    expect(source).toMatchObject({ startOffset: 14, endOffset: 20, sizeBytes: 3 * BATCH_BYTES, lastEpoch: 1 });
    expect(source.retentionTimestamp).toBe(NOW);
    expect(source.epochs.map(({ startOffset }) => startOffset)).toEqual([0, 10]);
    expect(await drain(source)).toEqual([14, 16, 18]);
  });

  it('is neither the active segment nor one that ends above the bound', async () => {
    const { tiering } = threeSegments();
    expect(valueOf(await tiering.uploadSource(at(20), at(24)))).toBeUndefined();
    expect(valueOf(await tiering.uploadSource(at(10), at(19)))).toBeUndefined();
  });

  it('KAFKA-17801: lists an aborted transaction whose marker is in a later segment', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    const producer = (id: number) => ({ producerId: producerId(id), producerEpoch: 0 });
    const end = (id: number, outcome: TransactionOutcome) =>
      log.appendAsLeader(encodeTransactionMarker({ ...producer(id), outcome, coordinatorEpoch: 0, timestamp: NOW }), 0);
    for (const id of [1, 2, 3]) {
      if (id === 3) log.roll();
      valueOf(log.appendAsLeader(batch(1, { ...producer(id), baseSequence: 0, isTransactional: true }), 0));
    }
    [end(3, 'abort'), end(2, 'commit'), end(1, 'abort')].forEach(valueOf);
    expect((await sourceFrom(log, 0)).abortedTransactions).toMatchObject([{ producerId: 1, lastOffset: 5 }]);
    log.roll();
    corruptFile(disk, segmentFileName(at(2), 'txnindex'), (bytes) => bytes.fill(0));
    expect(await log.tiering.uploadSource(at(0), at(6))).toMatchObject({ error: { code: 'CORRUPT_MESSAGE' } });
  });

  it.each(['missing', 'corrupt'])('rebuilds a producer snapshot that is %s', async (fault) => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    for (const name of [10, 20].map((each) => segmentFileName(at(each), 'snapshot'))) {
      if (fault === 'missing') disk.removeFile(`${DIR}/${name}`);
      else corruptFile(disk, name, (bytes) => bytes.fill(7, 12));
    }
    expect(producerIds((await sourceFrom(log, 10)).producerSnapshot)).toEqual([1]);
  });

  it('rebuilds the same producer snapshot that the log had written, with an open transaction', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    const transactional = { producerId: producerId(2), producerEpoch: 0, baseSequence: 0, isTransactional: true };
    valueOf(log.appendAsLeader(idempotent(2, 2), 2));
    await log.close();
    const reopened = open(disk, { cleanShutdown: true, recoveryPoint: at(26) });
    valueOf(reopened.appendAsLeader(batch(1, transactional), 2));
    reopened.roll();
    valueOf(reopened.appendAsLeader(idempotent(1, 0, 0, 3), 2));
    const snapshot = async () => decodeProducerSnapshot((await sourceFrom(reopened, 20)).producerSnapshot);
    const written = await snapshot();
    expect(written.map((each) => each.currentTxnFirstOffset)).toEqual([-1, 26]);
    removeSnapshots(disk, 27);
    expect(await snapshot()).toEqual(written);
    reopened.raisePurgeOffset(at(27));
    expect(await snapshot()).toEqual(written);
    reopened.raisePurgeOffset(at(28));
    expect((await snapshot()).map((each) => each.currentTxnFirstOffset)).toEqual([-1, -1]);
  });

  it('needs no earlier segment unless it must rebuild the producer snapshot', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    disk.flipBits(`${DIR}/${logName(0)}`, BATCH_BYTES - 1, 1);
    expect((await log.tiering.uploadSource(at(10), at(24))).ok).toBe(true);
    removeSnapshots(disk, 10, 20);
    expect(await log.tiering.uploadSource(at(10), at(24))).toMatchObject({
      error: { code: 'CORRUPT_MESSAGE', message: expect.stringContaining('at offset 0') },
    });
  });

  it('returns a storage error if the disk cannot be read', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    disk.fail({ operation: 'pread', code: 'EIO' });
    expect(await log.tiering.uploadSource(at(0), at(24))).toMatchObject({ error: { code: 'KAFKA_STORAGE_ERROR' } });
  });

  it('writes nothing if the producer snapshot exists', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    await log.flush();
    disk.fail({ operation: 'pwrite', code: 'ENOSPC' });
    expect((await log.tiering.uploadSource(at(0), at(24))).ok).toBe(true);
  });

  it.each([1, 2, 3])('is not attempted if the log is closed at check %d, and writes no snapshot', async (check) => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    removeSnapshots(disk, 10);
    let checks = 0;
    const source = await findUploadSource(log['log'], { from: at(0), upTo: at(24) }, () => (checks += 1) !== check);
    expect([source, hasSnapshot(disk, 10)]).toMatchObject([{ error: { code: 'OPERATION_NOT_ATTEMPTED' } }, false]);
  });

  it('does not rebuild a producer snapshot across a truncation', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    removeSnapshots(disk, 10);
    const rebuilt = producersAt(log['log'], at(10), () => true);
    log.truncateTo(at(22));
    await expect(rebuilt).rejects.toThrow(ScanInterrupted);
  });

  it('may end exactly at the highest offset that the caller allows', async () => {
    expect(valueOf(await threeSegments().tiering.uploadSource(at(10), at(20)))).toMatchObject({ endOffset: 20 });
  });

  it('ends at a mark in the active segment, with the state there, once the mark is within the bound', async () => {
    const log = threeSegments();
    const mark = log.tiering.mark();
    valueOf(log.appendAsLeader(idempotent(2, 0, 0, 2), 3));
    expect(valueOf(await log.tiering.uploadSource(at(20), at(23), mark))).toBeUndefined();
    const source = valueOf(await log.tiering.uploadSource(at(20), at(24), mark))!;
    expect(source).toMatchObject({ startOffset: 20, endOffset: 24, sizeBytes: 2 * BATCH_BYTES, lastEpoch: 2 });
    expect([producerIds(source.producerSnapshot), await drain(source)]).toEqual([[1], [20, 22]]);
  });

  it('ignores a mark whose records are uploaded and deleted', async () => {
    const log = threeSegments();
    const mark = log.tiering.mark();
    await deleteBelow(log, 24);
    expect(await log.tiering.uploadSource(at(24), at(24), mark)).toEqual({ ok: true, value: undefined });
  });

  it('KAFKA-15388: ends with its last batch, and passes over the gaps and empty segments of compaction', async () => {
    const disk = createMemoryDisk();
    const written = threeSegments(disk);
    written.roll();
    await written.close();
    corruptFile(disk, logName(0), (bytes) => bytes.subarray(0, 2 * BATCH_BYTES));
    corruptFile(disk, logName(10), () => Buffer.alloc(0));
    for (const name of disk.list(DIR)) if (name.endsWith('index')) disk.removeFile(`${DIR}/${name}`);
    const log = open(disk, { cleanShutdown: true, recoveryPoint: at(24) });
    const first = await sourceFrom(log, 0);
    expect(first).toMatchObject({ endOffset: 4, lastEpoch: 0 });
    expect(log.tiering.firstClosedSegment(at(4))?.endOffset).toBe(24);
    const source = await sourceFrom(log, 4);
    expect([source.startOffset, source.endOffset, ...(await drain(source))]).toEqual([4, 24, 20, 22]);
    log.truncateTo(at(6));
    expect(await drain(first)).toEqual(['OPERATION_NOT_ATTEMPTED']);
  });

  it('ends with an error at a corrupt batch, which it reports', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    const reported: Offset[] = [];
    log.onCorruption = ({ offset }) => reported.push(offset);
    const source = await sourceFrom(log, 10);
    disk.flipBits(`${DIR}/${logName(10)}`, 2 * BATCH_BYTES - 1, 1);
    expect([await drain(source), reported]).toEqual([[10, 'CORRUPT_MESSAGE'], [12]]);
  });

  it.each([
    ['truncated', (log: PartitionLog) => log.truncateTo(at(14))],
    [
      'truncated and written again',
      (log: PartitionLog) => [log.truncateTo(at(14)), fill(log, 3, { epoch: 3 }), log.roll()],
    ],
    ['deleted', (log: PartitionLog) => log.deleteRecordsBefore(at(20))],
    ['closed', (log: PartitionLog) => log.abandon()],
  ])('returns no batch once its segment is %s', async (_name, change) => {
    const log = threeSegments();
    const source = await sourceFrom(log, 10);
    await change(log);
    expect(await drain(source)).toEqual(['OPERATION_NOT_ATTEMPTED']);
  });

  it('returns no batch once an fsync of its log has failed', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    const source = await sourceFrom(log, 10);
    fill(log, 1, { epoch: 2 });
    disk.fail({ operation: 'fdatasync', code: 'EIO' });
    await expect(log.flush()).rejects.toMatchObject({ code: 'EIO' });
    expect(await drain(source)).toEqual(['OPERATION_NOT_ATTEMPTED']);
  });
});

describe('a tiered log', () => {
  it('KAFKA-20732: does not count the uploaded part of a segment as local', () => {
    const backlog = { bytes: 5 * BATCH_BYTES, closedBytes: 3 * BATCH_BYTES, closedSegments: 1 };
    expect(threeSegments().tiering.backlog(at(14))).toEqual(backlog);
  });

  it('measures its backlog from any offset, also after a truncation', () => {
    const log = threeSegments();
    const batchesFrom = (from: number) => log.tiering.backlog(at(from)).bytes / BATCH_BYTES;
    expect([0, 22, 24, 16, 16, 14].map(batchesFrom)).toEqual([12, 1, 0, 4, 4, 5]);
    log.truncateTo(at(10));
    fill(log, 1, { records: 4, epoch: 3 });
    fill(log, 1, { epoch: 3 });
    expect(batchesFrom(14)).toBe(1);
  });

  it('does not count a segment whose uploaded part it cannot find', () => {
    const disk = createMemoryDisk();
    const { tiering } = threeSegments(disk);
    disk.fail({ operation: 'pread', code: 'EIO' });
    expect(tiering.backlog(at(14))).toEqual({ bytes: 2 * BATCH_BYTES, closedBytes: 0, closedSegments: 0 });
    expect(tiering.backlog(at(10)).closedSegments).toBe(1);
    disk.clearFaults();
    expect(tiering.backlog(at(14)).closedSegments).toBe(1);
    corruptFile(disk, logName(0), (bytes) => bytes.fill(0xff));
    expect(tiering.backlog(at(4)).closedSegments).toBe(1);
  });

  it('measures its backlog from the same offset again without reading the disk', () => {
    const disk = createMemoryDisk();
    const { tiering } = threeSegments(disk);
    tiering.backlog(at(15));
    disk.fail({ operation: 'pread', code: 'EIO' });
    expect(tiering.backlog(at(15)).bytes).toBe(5 * BATCH_BYTES);
  });

  it.each([
    ['truncated', (log: PartitionLog) => log.truncateTo(at(4))],
    ['compacted', (log: PartitionLog) => compact(log)],
  ])('measures its backlog again when a slow read ends in a segment that was %s since', async (_name, change) => {
    const disk = createMemoryDisk();
    let endRead = (): void => undefined;
    const slowRead = new Promise<void>((resolve) => (endRead = resolve));
    let isCached = true;
    let isSlow = false;
    const log = open(
      withFiles(disk, (file) => ({
        peek: (target, position) => (isCached ? file.peek(target, position) : undefined),
        read: (target, position) => (isSlow ? slowRead : Promise.resolve()).then(() => file.read(target, position)),
      })),
    );
    const table = new TableWriter();
    for (const key of 'aabcde') await table.append(log, { rows: [[key, 'value']] });
    log.roll();
    const measure = async (cache: 'hit' | 'miss') => {
      isCached = cache === 'hit';
      isSlow = !isCached;
      const { bytes } = log.tiering.backlog(at(2));
      await new Promise(setImmediate);
      [isCached, isSlow] = [true, false];
      return bytes;
    };
    expect(await measure('miss')).toBe(0);
    await change(log);
    endRead();
    await new Promise(setImmediate);
    const bytes = await measure('hit');
    expect(bytes).toBe(
      log.sizeInBytes -
        valueOf(readNow(log, { from: at(0), upTo: at(2), maxBytes: 1 << 20, minOneBatch: true })).records.length,
    );
    expect(await measure('miss')).toBe(bytes);
  });

  it('describes the next closed segment, and the age of an active one that has records to upload', () => {
    const log = threeSegments();
    const { tiering } = log;
    expect([4, 14, 20].map((from) => tiering.firstClosedSegment(at(from)))).toEqual([
      { endOffset: 10, retentionTimestamp: NOW, newerBytes: 7 * BATCH_BYTES },
      { endOffset: 20, retentionTimestamp: NOW, newerBytes: 2 * BATCH_BYTES },
      undefined,
    ]);
    expect([23, 24].map((from) => tiering.activeSinceMs(at(from)))).toEqual([NOW, undefined]);
    log.roll();
    expect(tiering.activeSinceMs(at(0))).toBeUndefined();
  });

  it.each([
    ['reaches its first record', remote(10, 0, 2), 2],
    ['overlaps it', remote(20, 1, 2), 2],
    ['starts later', remote(20, 1, 14), 10],
    ['ends before its first record', remote(8, 0, 2), 10],
    ['has other records', remote(20, 0, 2), 10],
  ])('takes its start offset only from a remote log that continues into it: one that %s', (_name, state, start) => {
    const log = threeSegments(createMemoryDisk(), { isTiered: false });
    valueOf(log.deleteRecordsBefore(at(10)));
    log.tiering.enable(state);
    log.tiering.enable(remote(20, 1));
    expect([log.isTiered, log.logStartOffset]).toEqual([true, start]);
  });

  it('agrees with an empty remote log that it reaches, and with records that it has deleted', async () => {
    const log = threeSegments();
    expect(log.tiering.agreesWith(remote(14, -1, 14))).toBe(true);
    await deleteBelow(log, 10);
    expect([log.tiering.agreesWith(remote(10, 7)), log.tiering.agreesWith(remote(11, 7))]).toEqual([true, false]);
    valueOf(log.deleteRecordsBefore(at(10)));
    expect([1, 2].map((epoch) => log.tiering.agreesWith(remote(10, epoch)))).toEqual([true, false]);
  });

  it('agrees across an offset gap only if compaction may have removed a batch of the remote epoch', () => {
    const log = open();
    const append = (base: number, partitionLeaderEpoch: number) =>
      valueOf(log.appendAsFollower(batch(2, { baseOffset: at(base), partitionLeaderEpoch })));
    append(0, 1);
    append(10, 3);
    const states = [remote(6, 1), remote(6, 2), remote(10, 2), remote(6, 0), remote(11, 4), remote(2, 2)];
    expect(states.map((each) => log.tiering.agreesWith(each))).toEqual([true, true, true, false, false, false]);
  });

  it('without the batch at the remote end, agrees with a later epoch only as far as it is compacted', async () => {
    const disk = createMemoryDisk();
    await threeSegments(disk).close();
    const { tiering } = open(disk, { firstDirtyOffset: at(14) });
    disk.fail({ operation: 'pread', code: 'EIO' });
    expect([remote(15, 1), remote(14, 2), remote(15, 2)].map((each) => tiering.agreesWith(each))).toEqual([
      true,
      true,
      false,
    ]);
  });

  it.each([
    [10, [0, 1, 2]],
    [24, [0, 0, 0]],
  ])('gets back the lost leader epochs below its local start %d, and no others', async (localStart, epochs) => {
    const disk = createMemoryDisk();
    const written = threeSegments(disk);
    await deleteBelow(written, localStart);
    expect([open().tiering.lacksEpochs, written.tiering.lacksEpochs]).toEqual([false, false]);
    await written.close();
    for (const name of disk.list(DIR))
      if (name === LEADER_EPOCH_FILE || name.startsWith('epochs-')) disk.removeFile(`${DIR}/${name}`);
    const log = open(disk);
    expect(log.tiering.lacksEpochs).toBe(true);
    log.tiering.restoreEpochs([0, localStart].map((start) => ({ epoch: start, startOffset: at(start) })));
    expect([log.tiering.lacksEpochs, ...epochsAt(log, 0, 10, 24)]).toEqual([false, ...epochs]);
  });

  it('KAFKA-15241: agrees only with a remote log that it reaches in the same leader epoch', () => {
    const { tiering } = threeSegments();
    const states = [remote(14, 1), remote(24, 2), remote(14, 0), remote(14, 3), remote(26, 2), remote(30, -1, 30)];
    expect(states.map((each) => tiering.agreesWith(each))).toEqual([true, true, false, false, false, false]);
  });

  it('does not disagree because of a corrupt leader epoch checkpoint', async () => {
    const disk = createMemoryDisk();
    await threeSegments(disk).close();
    corruptFile(disk, LEADER_EPOCH_FILE, (bytes) => Buffer.from(String(bytes).replace('1 10', '1 18')));
    const log = open(disk, { cleanShutdown: true, recoveryPoint: at(24) });
    expect([log.epochAt(at(13)), log.tiering.agreesWith(remote(14, 1))]).toEqual([0, true]);
  });

  it('disagrees with later remote records after it has deleted all of its own, also after a restart', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    log.roll();
    valueOf(log.deleteRecordsBefore(at(24)));
    await log.close();
    const { tiering } = open(disk);
    expect([tiering.agreesWith(remote(20, 1)), tiering.agreesWith(remote(20, 3))]).toEqual([true, false]);
  });

  it('deletes only uploaded segments, and retains its start, epochs and producers through a power failure', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    expect([await deleteBelow(log, 19), log.localLogStartOffset]).toEqual([1, 10]);
    expect([await deleteBelow(log, 24), log.localLogStartOffset]).toEqual([2, 24]);
    await disk.fsyncDirectory(DIR);
    disk.crash('lose-unsynced');
    const loaded = open(disk);
    expect([loaded.logStartOffset, loaded.localLogStartOffset]).toEqual([0, 24]);
    expect(epochsAt(loaded, 0, 10, 23)).toEqual([0, 1, 2]);
    expect(loaded.producer(producerId(1))).toBeDefined();
  });

  it('keeps its log start when it deletes its active segment, and rolls only for that', async () => {
    const log = threeSegments();
    expect([await deleteBelow(log, 0), await deleteBelow(log, 20), log.segmentCount]).toEqual([0, 2, 1]);
    expect([await deleteBelow(log, 24), log.logStartOffset]).toEqual([1, 0]);
  });

  it('starts at its local start once it is no longer tiered', async () => {
    const log = threeSegments();
    await deleteBelow(log, 10);
    log.tiering.disable();
    expect([log.isTiered, log.logStartOffset]).toEqual([false, 10]);
  });

  it('writes a producer snapshot when it rolls for a deletion, because the store may not confirm the segment', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    fill(log, 1);
    await deleteBelow(log, 2, { confirm: () => Promise.resolve(false) });
    expect(hasSnapshot(disk, 2)).toBe(true);
  });

  it('writes no producer snapshot beyond a truncation that happens while the store is queried', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    const confirm = () => Promise.resolve(log.truncateTo(at(4)));
    expect([await deleteBelow(log, 10, { confirm }), hasSnapshot(disk, 10)]).toEqual([0, false]);
  });

  it('writes no producer snapshot below records that are deleted while the store is queried', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    const confirm = () => Promise.resolve(log.deleteRecordsBefore(at(20)).ok);
    expect([await deleteBelow(log, 10, { confirm }), hasSnapshot(disk, 10)]).toEqual([0, false]);
  });

  it('deletes uploaded segments by the time of their last write if their timestamps are in the future', async () => {
    const log = threeSegments(createMemoryDisk());
    for (const base of [0, 10]) diskOf(log).setModifiedMs(`${DIR}/${logName(base)}`, NOW - 9);
    const limits = { retentionMs: 5, retentionBytes: undefined };
    expect(await deleteBelow(log, 20, { limits, now: timestampMs(NOW - 1) })).toBe(2);
  });

  it('queries the store only for records that have expired, and retains them unless it has them', async () => {
    const log = threeSegments();
    const queried: number[] = [];
    const confirm = (end: number) => Promise.resolve(queried.push(end) < 0);
    expect([await deleteBelow(log, 9, { confirm }), await deleteBelow(log, 20, { confirm })]).toEqual([0, 0]);
    expect([queried, log.localLogStartOffset]).toEqual([[20], 0]);
  });

  it.each([
    ['is truncated', (log: PartitionLog) => log.truncateTo(at(22))],
    ['is closed', (log: PartitionLog) => log.abandon()],
    ['has lost the segment to DeleteRecords', (log: PartitionLog) => log.deleteRecordsBefore(at(10))],
    ['has lost a later segment to DeleteRecords too', (log: PartitionLog) => log.deleteRecordsBefore(at(20))],
    ['no longer agrees with the remote log', (_log: PartitionLog, uploaded: { end: number }) => (uploaded.end = 0)],
  ])('deletes no segment if it %s before the producer state is durable', async (_name, change) => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    const uploaded = { end: 10 };
    const deletion = () => deleteBelow(log, 10, { uploadedEnd: () => at(uploaded.end) });
    expect(await during(disk, deletion, () => change(log, uploaded))).toBe(0);
  });

  it('deletes no segment if it is truncated while it rebuilds the producer snapshot', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    removeSnapshots(disk, 10);
    expect(
      await during(
        disk,
        () => deleteBelow(log, 10),
        () => log.truncateTo(at(22)),
      ),
    ).toBe(0);
  });

  it('deletes a segment only at the next check if another process deletes the producer snapshot at its end', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    expect(
      await during(
        disk,
        () => deleteBelow(log, 10),
        () => removeSnapshots(disk, 10),
      ),
    ).toBe(0);
    expect([await deleteBelow(log, 10), hasSnapshot(disk, 10)]).toEqual([1, true]);
  });

  it('deletes only up to the last producer snapshot before a transaction marker that it cannot decode', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    removeSnapshots(disk, 20);
    const producer = { producerId: producerId(1), producerEpoch: 0, isTransactional: true };
    const marker = batch(2, { ...producer, baseOffset: at(10), partitionLeaderEpoch: 1, isControl: true });
    disk.overwrite(`${DIR}/${logName(10)}`, 0, marker);
    expect(await deleteBelow(log, 20)).toBe(1);
  });

  it('deletes a segment that is too corrupt for its producer state only together with one that ends in a snapshot', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    removeSnapshots(disk, 10);
    disk.flipBits(`${DIR}/${logName(0)}`, BATCH_BYTES - 1, 1);
    expect(await deleteBelow(log, 10)).toBe(0);
    expect(await deleteBelow(log, 20)).toBe(2);
  });

  it.each([
    ['with free space', Infinity],
    ['on a full disk', 0],
  ])('deletes nothing and fails the log if an fsync fails %s', async (_, freeBytes) => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    await log.flush();
    removeSnapshots(disk, 20);
    disk.setCapacity(disk.usedBytes() + freeBytes);
    disk.fail({ operation: 'fdatasync', code: 'EIO' });
    await expect(deleteBelow(log, 20)).rejects.toMatchObject({ code: 'EIO' });
    expect(log.localLogStartOffset).toBe(0);
    expect(disk.exists(`${DIR}/sync-failed`)).toBe(true);
    await expect(log.flush()).rejects.toMatchObject({ code: 'EIO' });
  });

  it('deletes uploaded segments on a full disk', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    await log.flush();
    log.assignEpochStartOffset(3, log.logEndOffset);
    disk.setCapacity(disk.usedBytes());
    expect(await deleteBelow(log, 24)).toBe(2);
  });

  it.each([
    [[20], 1],
    [[10, 20], 0],
  ])('deletes on a full disk only up to a producer snapshot, if those at %j are missing', async (missing, count) => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    await log.flush();
    removeSnapshots(disk, ...missing);
    disk.setCapacity(disk.usedBytes());
    expect(await deleteBelow(log, 24)).toBe(count);
    await log.abandon();
    disk.setCapacity(Infinity);
    expect([...open(disk).producers()]).toHaveLength(1);
  });

  it('deletes on a full disk without a producer snapshot if it has no producers', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    log.tiering.enable(remote(0, -1));
    fill(log, 1);
    log.roll();
    removeSnapshots(disk, 2);
    disk.setCapacity(disk.usedBytes());
    expect(await deleteBelow(log, 2)).toBe(1);
  });

  it.each([
    ['is closed', []],
    ['is closed because the disk fails', ['fsyncDirectory', 'open']],
  ] as const)('deletes no segment on a full disk if it %s during the fsync of a snapshot', async (_name, failing) => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    disk.fail({ operation: 'pwrite', code: 'ENOSPC', onFired: () => disk.stall() });
    const deletion = deleteBelow(log, 20);
    await new Promise(setImmediate);
    void log.abandon();
    for (const operation of failing) disk.fail({ operation, code: 'EIO' });
    disk.unstall();
    expect(await deletion).toBe(0);
  });

  it('retains the segments before a corrupt one that must stay, because it does not end in a snapshot', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    disk.flipBits(`${DIR}/${logName(10)}`, BATCH_BYTES - 1, 1);
    valueOf(await log.integrity.scan(at(10), () => Promise.resolve(true)));
    removeSnapshots(diskOf(log), 20);
    expect(await deleteBelow(log, 20, { limits: { retentionMs: undefined, retentionBytes: undefined } })).toBe(0);
  });

  it('deletes an uploaded segment that is corrupt before its time', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    disk.flipBits(`${DIR}/${logName(10)}`, BATCH_BYTES - 1, 1);
    valueOf(await log.integrity.scan(at(10), () => Promise.resolve(true)));
    const retention = {
      limits: { retentionMs: undefined, retentionBytes: undefined },
      now: NOW,
      confirm: () => Promise.resolve(true),
    };
    expect(await log.tiering.deleteUploadedSegments({ ...retention, uploadedEnd: () => at(14) })).toBe(0);
    expect(await deleteBelow(log, 14)).toBe(1);
    const name = `${DIR}/${segmentFileName(at(20), 'snapshot')}`;
    diskOf(log).rename(name, `${DIR}/hidden`);
    expect(await log.tiering.deleteUploadedSegments({ ...retention, uploadedEnd: () => at(20) })).toBe(0);
    diskOf(log).rename(`${DIR}/hidden`, name);
    expect(await log.tiering.deleteUploadedSegments({ ...retention, uploadedEnd: () => at(20) })).toBe(1);
  });
});

describe('a restart at the remote end', () => {
  const base = async (): Promise<LogBase> => {
    const { producerSnapshot } = await sourceFrom(threeSegments(), 0);
    const producers = decodeProducerSnapshot(producerSnapshot).map((each) => ({ ...each, producerId: producerId(9) }));
    const epochs = [0, 5].map((epoch) => ({ epoch, startOffset: at(epoch) }));
    return { logStartOffset: at(2), offset: at(20), epochs, producers };
  };

  it('does not agree before it is durable, and takes no epoch from its first offset on', async () => {
    const log = threeSegments();
    const point = await base();
    const durable = log.tiering.restartAt({ ...point, epochs: [...point.epochs, { epoch: 6, startOffset: at(20) }] });
    const state = () => [log.isRestarting, log.tiering.agreesWith(remote(20, 5, 2)), log.latestEpoch];
    expect(state()).toEqual([true, false, 5]);
    await durable;
    expect(state()).toEqual([false, true, 5]);
  });

  it.each([
    [false, 0],
    [true, 3],
  ])('with quarantinesSegments %s retains %d former segments', async (quarantinesSegments, count) => {
    const disk = createMemoryDisk();
    await threeSegments(disk).tiering.restartAt({ ...(await base()), quarantinesSegments });
    expect(disk.list(DIR).filter((name) => name.endsWith('.quarantined'))).toHaveLength(count);
  });

  it('quarantines segments without reading them, but not an empty one', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    log.roll();
    disk.fail({ operation: 'pread', code: 'EIO' });
    await log.tiering.restartAt({ ...(await base()), quarantinesSegments: true });
    expect(disk.list(DIR).filter((name) => name.endsWith('.quarantined'))).toHaveLength(3);
  });

  it('creates the directory of a partition that has none yet', async () => {
    const options = { disk: createMemoryDisk(), clock: createVirtualTime().clock, logger: silentLogger, config: SMALL };
    const place = { dir: DIR, topicId: TOPIC_ID, topicPartition: { topic: 'orders', partition: 0 } };
    const recovery = {
      recoveryPoint: at(0),
      cleanShutdown: true,
      recoveryRules: undefined,
      onRecoveryPointLowered() {},
    };
    const log = openQueuedLog({ timers: undefined, ...options, ...place, ...recovery }, (queued) =>
      newPartitionLog({ ...queued, topicId: TOPIC_ID }),
    );
    expect(log.tiering.activeSinceMs(at(0))).toBeUndefined();
    await log.tiering.restartAt(await base());
    expect(open(options.disk).logEndOffset).toBe(20);
  });

  it('does not rewrite the topic id of an existing directory', async () => {
    const disk = createMemoryDisk();
    const log = open(disk, { topicId: TOPIC_ID });
    await log.flush();
    disk.fail({ operation: 'pwrite', code: 'EIO', pathIncludes: 'partition.metadata' });
    await expect(log.tiering.restartAt(await base())).resolves.toBeUndefined();
  });

  it('leaves an empty log if the log is closed before the restart is durable', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    const point = { ...(await base()), quarantinesSegments: true };
    await during(
      disk,
      () => log.tiering.restartAt(point),
      () => log.abandon(),
    );
    const loaded = open(disk, { cleanShutdown: true, recoveryPoint: at(24) });
    expect([loaded.logStartOffset, loaded.logEndOffset, loaded.latestEpoch]).toEqual([0, 0, -1]);
    expect(disk.list(DIR).filter((name) => name.endsWith('.quarantined'))).toHaveLength(3);
  });

  /** Restarts a log that has diverged, and crashes before change number `step`. Returns false if there is no such step. */
  async function crashAt(step: number, mode: Parameters<MemoryDisk['crash']>[0]) {
    let left = Infinity;
    let onCrash = (): void => undefined;
    const crashed = new Promise<void>((resolve) => (onCrash = resolve));
    const disk: MemoryDisk = createMemoryDisk({
      onChange() {
        if (left-- !== 0) return;
        disk.crash(mode);
        onCrash();
      },
    });
    const log = threeSegments(disk);
    await log.flush();
    const point = await base();
    left = step;
    await Promise.race([log.tiering.restartAt(point).catch(() => undefined), crashed]);
    const isInterrupted = left < 0;
    left = Infinity;
    if (!isInterrupted) await log.flush().then(() => disk.crash(mode));
    return { isInterrupted, log: open(disk, { recoveryPoint: at(24), isCheckpointed: true }) };
  }

  it.each(['keep', 'lose-unsynced', 'tear'] as const)(
    'is complete or is repeated after a crash (%s) at any step',
    async (mode) => {
      for (let step = 0; ; step += 1) {
        const { isInterrupted, log } = await crashAt(step, mode);
        expect([step, log.recovery.lostDurableData]).toEqual([step, false]);
        if (isInterrupted && !log.tiering.agreesWith(remote(20, 5, 2))) continue;
        expect([log.logStartOffset, log.localLogStartOffset, log.logEndOffset]).toEqual([2, 20, 20]);
        expect(epochsAt(log, 2, 19)).toEqual([0, 5]);
        expect([...log.producers()].map((each) => each.producerId)).toEqual([9]);
        if (!isInterrupted) return expect(step).toBeGreaterThan(10);
      }
    },
  );
});
