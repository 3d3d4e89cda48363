import { producerId } from '@milena/model';
import { createMemoryDisk } from '@milena/platform/testing';
import { batchesOf, encodeTransactionMarker } from '@milena/record-batch';
import type { PartitionLog } from '../log/partition-log';
import {
  abortedIn,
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
  valueOf,
} from '../testing/log-fixture';

const pause = (): Promise<boolean> => Promise.resolve(true);

/** A producer id and its next batch. */
type Step = readonly [id: number, kind: 'data' | 'commit' | 'abort'];
/** The producer whose transaction stays open. */
const OPEN_PRODUCER = 4;
/** Each batch has one offset. */
const STEPS: readonly Step[] = [
  [1, 'data'],
  [2, 'data'],
  [1, 'commit'],
  [2, 'abort'],
  [1, 'data'],
  [2, 'data'],
  [OPEN_PRODUCER, 'data'],
  [1, 'abort'],
  [2, 'commit'],
  [OPEN_PRODUCER, 'data'],
];
const MARKER_OFFSETS = [2, 3, 7, 8];

function encoded([id, kind]: Step, index: number): Buffer {
  const producer = { producerId: producerId(id), producerEpoch: 0 };
  if (kind !== 'data')
    return encodeTransactionMarker({ ...producer, outcome: kind, coordinatorEpoch: 0, timestamp: NOW });
  const baseSequence = STEPS.slice(0, index).filter((step) => step[0] === id && step[1] === 'data').length;
  return batch(1, { ...producer, baseSequence, isTransactional: true });
}

/** Writes the steps, corrupts the batch at offset `lost`, restarts, and discards the batch. */
async function discarded(
  lost: number,
  corrupt: (batch: Buffer) => void,
  { hasSnapshots = true, index = (bytes: Buffer) => bytes } = {},
) {
  const disk = createMemoryDisk();
  const written = open(disk);
  for (const each of STEPS.map(encoded)) valueOf(written.appendAsLeader(each, 0));
  written.roll();
  fill(written, 1);
  await written.close();
  corruptFile(disk, logName(0), (bytes) => (corrupt([...batchesOf(bytes)][lost]!.bytes), bytes));
  corruptFile(disk, logName(0).replace('log', 'txnindex'), index);
  for (const name of disk.list(DIR)) if (!hasSnapshots && name.endsWith('.snapshot')) disk.removeFile(`${DIR}/${name}`);
  const log = open(disk, { cleanShutdown: true, isCheckpointed: true, recoveryPoint: at(12) });
  await discard(log);
  return log;
}

async function discard(log: PartitionLog): Promise<void> {
  valueOf(await log.integrity.discardCorrupt(at(0), { sources: [], validateOnly: false, pause }));
  valueOf(await log.integrity.rebuildDerivedState({ isCompacted: false, highWatermark: log.logEndOffset, pause }));
}

function newReplicaOf(leader: PartitionLog): PartitionLog {
  const log = open();
  while (log.logEndOffset < leader.logEndOffset) {
    const read = { from: log.logEndOffset, upTo: leader.logEndOffset, maxBytes: 10_000, minOneBatch: true };
    valueOf(log.appendAsFollower(valueOf(readNow(leader, read)).records));
  }
  return log;
}

const transactionsOf = (log: PartitionLog) => ({
  lastStableOffset: log.lastStableOffset(log.logEndOffset),
  aborted: abortedIn(log, at(0), log.logEndOffset).map((each) => [each.firstOffset, each.lastOffset]),
});
const INTACT = {
  lastStableOffset: 6,
  aborted: [
    [1, 3],
    [4, 7],
  ],
};
const flip =
  (byte: number, mask = 1) =>
  (bytes: Buffer) =>
    void bytes.writeUInt8(bytes.readUInt8(byte) ^ mask, byte);

describe('after corrupt records are discarded, this replica and a new one', () => {
  it.each(MARKER_OFFSETS)('know the outcome of the marker at offset %i, even if it was zeroed', async (lost) => {
    const log = await discarded(lost, (bytes) => bytes.fill(0));
    expect([log, newReplicaOf(log)].map(transactionsOf)).toEqual([INTACT, INTACT]);
  });

  it.each(MARKER_OFFSETS)('know the outcome of the marker at offset %i, which the start has skipped', async (lost) => {
    // The CRC, the attributes, the producer id (which then names the other producer), and the record.
    for (const byte of [18, 22, 50, 70]) {
      // With two corrupt bits, the marker cannot be restored from its CRC.
      const log = await discarded(lost, flip(byte, 3), { hasSnapshots: false });
      expect([byte, ...[log, newReplicaOf(log)].map(transactionsOf)]).toEqual([byte, INTACT, INTACT]);
    }
  });

  it('do not end the open transaction of the producer that a corrupt commit marker names', async () => {
    // Two flipped bits turn producer 2 into producer 4, and the marker cannot be restored from its CRC.
    const log = await discarded(8, flip(50, 2 ^ OPEN_PRODUCER), { hasSnapshots: false });
    expect([log, newReplicaOf(log)].map(transactionsOf)).toEqual([INTACT, INTACT]);
  });

  it.each([
    ['is empty', (bytes: Buffer) => bytes.subarray(0, 0)],
    ['is zeroed', (bytes: Buffer) => bytes.fill(0)],
    ['names another producer', (bytes: Buffer) => (flip(9)(bytes), bytes)],
    ['has another offset', (bytes: Buffer) => (flip(25)(bytes), bytes)],
  ])('know the outcome of a marker with a flipped bit, if the transaction index %s', async (_name, index) => {
    for (const lost of MARKER_OFFSETS) {
      // The length, the magic byte, the CRC, the producer id, and the type of the marker.
      for (const byte of [11, 16, 18, 50, 69]) {
        const log = await discarded(lost, flip(byte), { index });
        expect([lost, byte, ...[log, newReplicaOf(log)].map(transactionsOf)]).toEqual([lost, byte, INTACT, INTACT]);
      }
    }
  });

  it('do not commit a transaction whose abort marker and transaction index are both zeroed', async () => {
    const zero = (bytes: Buffer) => bytes.fill(0);
    await expect(discarded(7, zero, { index: zero })).rejects.toThrow('the transaction index of segment 0');
  });

  it('hold back an open transaction that the start has skipped with the rest of the segment', async () => {
    const log = await discarded(0, (bytes) => bytes.fill(0), { hasSnapshots: false });
    expect([log, newReplicaOf(log)].map(transactionsOf)).toEqual([INTACT, INTACT]);
  });

  it('do not end a transaction whose last batch is lost', async () => {
    const log = await discarded(9, flip(65));
    expect([log, newReplicaOf(log)].map(transactionsOf)).toEqual([INTACT, INTACT]);
  });

  it('accept the next batch of an idempotent producer whose last batch is lost, and detect its retry', async () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    for (const sequence of [0, 3]) valueOf(log.appendAsLeader(idempotent(3, sequence), 0));
    disk.flipBits(`${DIR}/${logName(0)}`, batch(3).length + 65, 1);
    await discard(log);
    for (const each of [newReplicaOf(log), log]) {
      expect(each.appendAsLeader(idempotent(3, 3), 0)).toMatchObject({ value: { firstOffset: 3, isDuplicate: true } });
      expect(each.appendAsLeader(idempotent(3, 6), 0)).toMatchObject({ value: { firstOffset: 6 } });
    }
  });
});
