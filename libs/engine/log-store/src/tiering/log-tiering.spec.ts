import { producerId, type Offset, type RemoteLogState } from '@milena/model';
import { createMemoryDisk, type MemoryDisk } from '@milena/platform/testing';
import { batchesOf, encodeTransactionMarker, type TransactionOutcome } from '@milena/record-batch';
import { decodeProducerSnapshot } from '../checkpoints/producer-snapshot';
import { LEADER_EPOCH_FILE } from '../log-flusher';
import type { PartitionLog } from '../partition-log';
import { segmentFileName } from '../segments/segment-files';
import { at, batch, corruptFile, DIR, fill, idempotent, logName, NOW, open, valueOf } from '../testing/log-fixture';
import type { LogBase } from './restart-log';
import type { UploadSource } from './upload-source';

const BATCH_BYTES = batch(2).length;
const KEEP_NOTHING = { retentionMs: undefined, retentionBytes: 0 };

function remote(endOffset: number, lastEpoch: number, startOffset = 0): RemoteLogState {
  const offsets = { startOffset: at(startOffset), endOffset: at(endOffset) };
  return { ...offsets, lastEpoch, version: 2, sizeBytes: 1, segmentCount: 1, maxTimestamp: NOW, manifest: 'm' };
}

/** A tiered log with the segments 0..9 (epoch 0, producer 1), 10..19 (epoch 1) and 20..23 (epoch 2). */
function threeSegments(disk = createMemoryDisk()): PartitionLog {
  const log = open(disk);
  log.tiering.enable(remote(0, -1));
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

function deleteBelow(log: PartitionLog, end: number): Promise<number> {
  return log.tiering.deleteUploadedSegments({
    limits: KEEP_NOTHING,
    now: NOW,
    uploadedEnd: () => at(end),
    confirm: () => Promise.resolve(true),
  });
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
    const log = open();
    const producer = (id: number) => ({ producerId: producerId(id), producerEpoch: 0 });
    const end = (id: number, outcome: TransactionOutcome) =>
      log.appendAsLeader(encodeTransactionMarker({ ...producer(id), outcome, coordinatorEpoch: 0, timestamp: NOW }), 0);
    for (const id of [1, 2, 3]) {
      if (id === 3) log.roll();
      valueOf(log.appendAsLeader(batch(1, { ...producer(id), baseSequence: 0, isTransactional: true }), 0));
    }
    [end(3, 'abort'), end(2, 'commit'), end(1, 'abort')].forEach(valueOf);
    expect((await sourceFrom(log, 0)).abortedTransactions).toMatchObject([{ producerId: 1, lastOffset: 5 }]);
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

  it('KAFKA-15388: ends with its last batch, and passes over the gaps and empty segments of compaction', async () => {
    const disk = createMemoryDisk();
    const written = threeSegments(disk);
    written.roll();
    await written.close();
    corruptFile(disk, logName(0), (bytes) => bytes.subarray(0, 2 * BATCH_BYTES));
    corruptFile(disk, logName(10), () => Buffer.alloc(0));
    for (const name of disk.list(DIR)) if (name.endsWith('index')) disk.removeFile(`${DIR}/${name}`);
    const log = open(disk, { cleanShutdown: true, recoveryPoint: at(24) });
    expect(await sourceFrom(log, 0)).toMatchObject({ endOffset: 4, lastEpoch: 0 });
    expect(log.tiering.firstClosedSegment(at(4))?.endOffset).toBe(24);
    const source = await sourceFrom(log, 4);
    expect([source.startOffset, source.endOffset, ...(await drain(source))]).toEqual([4, 24, 20, 22]);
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
    ['deleted', (log: PartitionLog) => log.deleteRecordsBefore(at(20))],
    ['closed', (log: PartitionLog) => log.abandon()],
  ])('returns no batch once its segment is %s', async (_name, change) => {
    const log = threeSegments();
    const source = await sourceFrom(log, 10);
    await change(log);
    expect(await drain(source)).toEqual(['OPERATION_NOT_ATTEMPTED']);
  });
});

describe('a tiered log', () => {
  it('KAFKA-20732: does not count the uploaded part of a segment as local', () => {
    const backlog = { bytes: 5 * BATCH_BYTES, closedBytes: 3 * BATCH_BYTES, closedSegments: 1 };
    expect(threeSegments().tiering.backlog(at(14))).toEqual(backlog);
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

  it('deletes uploaded segments on a full disk', async () => {
    const disk = createMemoryDisk();
    const log = threeSegments(disk);
    await log.flush();
    log.assignEpochStartOffset(3, log.logEndOffset);
    disk.setCapacity(disk.usedBytes());
    expect(await deleteBelow(log, 24)).toBe(2);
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
    expect(await log.tiering.deleteUploadedSegments({ ...retention, uploadedEnd: () => at(20) })).toBe(2);
  });
});

describe('a restart at the remote end', () => {
  const base = async (): Promise<LogBase> => {
    const { producerSnapshot } = await sourceFrom(threeSegments(), 0);
    const producers = decodeProducerSnapshot(producerSnapshot).map((each) => ({ ...each, producerId: producerId(9) }));
    const epochs = [0, 5].map((epoch) => ({ epoch, startOffset: at(epoch) }));
    return { logStartOffset: at(2), offset: at(20), epochs, producers };
  };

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
