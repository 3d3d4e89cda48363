import { producerId } from '@milena/model';
import { createMemoryDisk, type MemoryDisk } from '@milena/platform/testing';
import { encodeTransactionMarker } from '@milena/record-batch';
import fc from 'fast-check';
import type { PartitionLog } from '../log/partition-log';
import { compact } from '../testing/keyed-log';
import { at, batch, DIR, logName, NOW, open, SMALL, valueOf } from '../testing/log-fixture';

const INDEX = `${DIR}/${logName(0).replace('log', 'txnindex')}`;
/** Without this file, the start accepts a plausible index. */
const CHECKSUM = INDEX.replace('txnindex', 'txncrc');
const ENTRY_BYTES = 34;
const config = { ...SMALL, segmentBytes: 100_000 };
const pause = (): Promise<boolean> => Promise.resolve(true);

type Step = readonly [action: 'write' | 'commit' | 'abort' | 'roll', producer: number];

function written(disk: MemoryDisk, steps: readonly Step[]): PartitionLog {
  const log = open(disk, { config });
  const sequences = new Map<number, number>();
  for (const [action, id] of steps) {
    const producer = { producerId: producerId(id), producerEpoch: 0 };
    const baseSequence = sequences.get(id) ?? 0;
    if (action === 'roll') {
      log.roll();
    } else if (action === 'write') {
      valueOf(log.appendAsLeader(batch(1, { ...producer, baseSequence, isTransactional: true }), 0));
      sequences.set(id, baseSequence + 1);
    } else {
      const marker = encodeTransactionMarker({ ...producer, outcome: action, coordinatorEpoch: 0, timestamp: NOW });
      valueOf(log.appendAsLeader(marker, 0));
    }
  }
  return log;
}

async function corruptIndexes(log: PartitionLog): Promise<readonly number[]> {
  const corrupt: number[] = [];
  for (const base of log.integrity.segmentOffsets())
    if (!valueOf(await log.integrity.scan(base, pause)).hasIntactTransactionIndex) corrupt.push(base);
  return corrupt;
}

/** Producer 1 commits offset 0 and aborts offset 2; producer 2 aborts offset 3, and ends last. */
const STEPS: readonly Step[] = [
  ['write', 1],
  ['commit', 1],
  ['write', 1],
  ['write', 2],
  ['abort', 1],
  ['abort', 2],
  ['roll', 0],
];

describe('a scan of a closed segment', () => {
  it.each([
    ['another producer id', 9, 2],
    ['a first offset that hides a committed record', 17, 2],
    ['a first offset that shows an aborted record', 17, 1],
    ['the offset of another batch as its last', 25, 1],
    ['a last stable offset that hides the next entry', 33, 6],
    ['a last stable offset beyond its marker', ENTRY_BYTES + 33, 8],
  ])('finds a transaction index entry with %s', async (_name, position, mask) => {
    const disk = createMemoryDisk();
    const log = written(disk, STEPS);
    expect(await corruptIndexes(log)).toEqual([]);
    disk.flipBits(INDEX, position, mask);
    expect(await corruptIndexes(log)).toEqual([0]);
  });

  it.each([0, 1])('finds a transaction index that has retained only %i of 2 entries', async (count) => {
    const disk = createMemoryDisk();
    await written(disk, STEPS).close();
    disk.removeFile(CHECKSUM);
    const file = disk.open(INDEX, { create: true });
    file.truncate(count * ENTRY_BYTES);
    file.close();
    expect(await corruptIndexes(open(disk, { config, cleanShutdown: true }))).toEqual([0]);
  });

  it('finds a transaction index that lacks the batch that contains the log start offset', async () => {
    const disk = createMemoryDisk();
    const log = open(disk, { config });
    const producer = { producerId: producerId(1), producerEpoch: 0, timestamp: NOW };
    valueOf(log.appendAsLeader(batch(2, { ...producer, baseSequence: 0, isTransactional: true }), 0));
    valueOf(log.appendAsLeader(encodeTransactionMarker({ ...producer, outcome: 'abort', coordinatorEpoch: 0 }), 0));
    log.roll();
    await log.close();
    disk.removeFile(CHECKSUM);
    const file = disk.open(INDEX, { create: true });
    file.truncate(0);
    file.close();
    expect(await corruptIndexes(open(disk, { config, cleanShutdown: true, logStartOffset: at(1) }))).toEqual([0]);
  });

  it('accepts the transaction indexes that appends, compaction and recovery write', async () => {
    const action = fc.constantFrom<Step[0]>('write', 'write', 'write', 'commit', 'abort', 'abort', 'roll');
    const steps = fc.array(fc.tuple(action, fc.integer({ min: 1, max: 3 })), { minLength: 10, maxLength: 40 });
    const property = fc.asyncProperty(steps, fc.boolean(), fc.nat(9), async (drawn, isCompacted, start) => {
      const disk = createMemoryDisk();
      const log = written(disk, [...drawn, ['write', 1], ['roll', 0]]);
      expect(await corruptIndexes(log)).toEqual([]);
      if (isCompacted) await compact(log);
      expect(await corruptIndexes(log)).toEqual([]);
      const logStartOffset = at(Math.min(start, log.logEndOffset));
      await log.abandon();
      expect(await corruptIndexes(open(disk, { config, logStartOffset }))).toEqual([]);
    });
    await fc.assert(property, { numRuns: 100 });
  });
});
