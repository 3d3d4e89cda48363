import { producerId } from '@milena/model';
import { createMemoryDisk, createSeededRandom } from '@milena/platform/testing';
import {
  batchesOf,
  decodeRecords,
  encodeTransactionMarker,
  readTransactionMarker,
  type TransactionOutcome,
} from '@milena/record-batch';
import { compact, later, recordsOf } from '../testing/keyed-log';
import { abortedIn, at, batch, NOW, open, readNow, SMALL, valueOf } from '../testing/log-fixture';
import type { PartitionLog } from '../log/partition-log';

const SEGMENTS = { ...SMALL, segmentBytes: 600 };
const VALUE = 'v'.repeat(100);

function write(log: PartitionLog, id: number, key: string, value: string | null = VALUE): number {
  const baseSequence = (log.producer(producerId(id))?.batches.at(-1)?.lastSequence ?? -1) + 1;
  const records = [{ key: Buffer.from(key), value: value === null ? null : Buffer.from(value) }];
  const header = { producerId: producerId(id), producerEpoch: 0, baseSequence, isTransactional: true, records };
  return valueOf(log.appendAsLeader(batch(1, header), 0)).firstOffset;
}

function end(log: PartitionLog, id: number, outcome: TransactionOutcome): void {
  const marker = { outcome, producerId: producerId(id), producerEpoch: 0, coordinatorEpoch: 1, timestamp: NOW };
  valueOf(log.appendAsLeader(encodeTransactionMarker(marker), 0));
}

function update(log: PartitionLog, key: string): void {
  for (let count = 0; count < 10; count += 1) {
    const records = [{ key: Buffer.from(key), value: Buffer.from(VALUE) }];
    valueOf(log.appendAsLeader(batch(1, { records }), 0));
  }
}

/** Returns the latest value of each key as a read_committed consumer sees it. */
function committedTable(log: PartitionLog): ReadonlyMap<string, string> {
  const table = new Map<string, string>();
  const upTo = log.lastStableOffset(log.logEndOffset);
  const coming = [...abortedIn(log, at(0), upTo)].sort((one, other) => one.firstOffset - other.firstOffset);
  const aborted = new Set<number>();
  for (let next = at(0); next < upTo;) {
    const read = valueOf(readNow(log, { from: next, upTo, maxBytes: 1 << 16, minOneBatch: true }));
    for (const { header, bytes } of batchesOf(read.records)) {
      while ((coming[0]?.firstOffset ?? Infinity) <= header.lastOffset) aborted.add(coming.shift()?.producerId ?? -1);
      if (header.isControl) {
        if (readTransactionMarker(bytes)?.outcome === 'abort') aborted.delete(header.producerId);
      } else if (!aborted.has(header.producerId)) {
        for (const { key, value } of decodeRecords(bytes)) {
          if (value === null) table.delete(String(key));
          else table.set(String(key), String(value));
        }
      }
    }
    next = read.nextOffset;
  }
  return table;
}

it('compaction removes aborted records immediately, and markers once their transaction has no records left and the delete horizon has passed', async () => {
  const log = open(undefined, { config: SEGMENTS });
  valueOf(log.appendAsLeader(batch(1, { records: [{ key: Buffer.from('a'), value: Buffer.from(VALUE) }] }), 0)); // 0
  write(log, 7, 'a'); // 1
  end(log, 7, 'abort'); // 2
  write(log, 7, 'b'); // 3
  end(log, 7, 'commit'); // 4
  write(log, 7, 'c'); // 5, still open
  update(log, 'd');
  const round = async (ms: number): Promise<readonly number[]> => {
    await compact(log, { now: later(ms) });
    return (await recordsOf(log)).map(({ offset }) => Number(offset)).filter((each) => each < 6);
  };
  expect(await round(0)).toEqual([0, 2, 3, 4, 5]);
  expect(log.firstDirtyOffset).toBe(5);
  end(log, 7, 'abort');
  update(log, 'd');
  // The transaction at offset 1 has no records left, and its marker expires in one second.
  expect(await round(10)).toEqual([0, 2, 3, 4]);
  update(log, 'b');
  expect(await round(1009)).toEqual([0, 2, 4]);
  update(log, 'b');
  expect(await round(1010)).toEqual([0, 4]);
  update(log, 'b');
  update(log, 'b');
  // The batch at offset 3 was the last of its segment, so it remains, empty, until the next segment is merged in.
  expect(await round(5000)).toEqual([0, 4]);
  update(log, 'b');
  expect(await round(6000)).toEqual([0]);
});

/** A transaction in the reference model. */
interface Transaction {
  readonly first: number;
  outcome?: TransactionOutcome;
}

it.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'read_committed consumers see the same table after any number of compactions and restarts (%s)',
  async (seed) => {
    const random = createSeededRandom(seed);
    const disk = createMemoryDisk();
    const undecided = new Map<number, Transaction>();
    const writes: { readonly key: string; readonly value: string | null; readonly of: Transaction }[] = [];
    let log = open(disk, { config: SEGMENTS });
    const checkTable = (): void => {
      const expected = new Map<string, string>();
      for (const { key, value, of } of writes) {
        if (of.outcome !== 'commit') continue;
        if (value === null) expected.delete(key);
        else expected.set(key, value);
      }
      expect(committedTable(log)).toEqual(expected);
    };
    const decide = (id: number, outcome: TransactionOutcome): void => {
      Object.assign(undecided.get(id) ?? {}, { outcome });
      undecided.delete(id);
      end(log, id, outcome);
    };
    for (let step = 0; step < 300; step += 1) {
      const id = 1 + random.below(3);
      if (!undecided.has(id) || random.chance(0.6)) {
        const key = `k${random.below(6)}`;
        const value = random.chance(0.1) ? null : `${step}${VALUE}`;
        const first = write(log, id, key, value);
        const of = undecided.get(id) ?? { first };
        undecided.set(id, of);
        writes.push({ key, value, of });
      } else decide(id, random.chance(0.5) ? 'commit' : 'abort');
      if (random.chance(0.1)) {
        await compact(log, { now: later(step * 100), offsetMapBytesMax: random.chance(0.5) ? 100 : 1 << 16 });
      }
      if (random.chance(0.05)) {
        const { firstDirtyOffset } = log;
        await (random.chance(0.5) ? log.close() : log.abandon());
        log = open(disk, { config: SEGMENTS, ...(random.chance(0.5) ? { firstDirtyOffset } : {}) });
      }
      const stable = Math.min(log.logEndOffset, ...[...undecided.values()].map(({ first }) => first));
      expect(log.lastStableOffset(log.logEndOffset)).toBe(stable);
      if (undecided.size === 0) checkTable();
    }
    for (const id of undecided.keys()) decide(id, 'abort');
    checkTable();
  },
);

it('compaction removes aborted records that a repair has put back below the first dirty offset', async () => {
  const disk = createMemoryDisk();
  const written = open(disk, { config: SEGMENTS });
  write(written, 7, 'aborted');
  end(written, 7, 'abort');
  update(written, 'd');
  const log = open(disk, { config: SEGMENTS, firstDirtyOffset: at(2) });
  await compact(log);
  expect([...committedTable(log).keys()]).toEqual(['d']);
});
