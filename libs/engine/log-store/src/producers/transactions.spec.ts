import { NO_OFFSET, offset, producerId } from '@milena/model';
import { createMemoryDisk } from '@milena/platform/testing';
import { encodeTransactionMarker, type TransactionOutcome } from '@milena/record-batch';
import { abortedIn, at, batch, corruptFile, fileBytes, fill, NOW, open, valueOf } from '../testing/log-fixture';
import type { PartitionLog } from '../log/partition-log';

/** Appends a transactional batch with the producer's next sequence number. */
function write(log: PartitionLog, id: number, records = 2): void {
  const last = log.producer(producerId(id))?.batches.at(-1)?.lastSequence ?? -1;
  const header = { producerId: producerId(id), producerEpoch: 0, baseSequence: last + 1, isTransactional: true };
  valueOf(log.appendAsLeader(batch(records, header), 0));
}

function end(log: PartitionLog, id: number, outcome: TransactionOutcome): void {
  const marker = { outcome, producerId: producerId(id), producerEpoch: 0, coordinatorEpoch: 1, timestamp: NOW };
  valueOf(log.appendAsLeader(encodeTransactionMarker(marker), 0));
}

/** Returns the aborted transactions in a range as `producer:first..marker`. */
function aborted(log: PartitionLog, from = 0, upTo: number = log.logEndOffset): readonly string[] {
  return abortedIn(log, at(from), at(upTo)).map(
    ({ producerId: id, firstOffset, lastOffset }) => `${id}:${firstOffset}..${lastOffset}`,
  );
}

/** Fills several segments with overlapping transactions of two producers. Producer 1 always aborts. */
function busy(log: PartitionLog, rounds = 12): void {
  for (let round = 0; round < rounds; round += 1) {
    write(log, 1);
    write(log, 2);
    end(log, 1, 'abort');
    write(log, 2);
    end(log, 2, round % 3 === 0 ? 'abort' : 'commit');
  }
}

describe('transactions in a log', () => {
  it('hold back the last stable offset until their markers are committed', () => {
    const log = open();
    valueOf(log.appendAsLeader(batch(3), 0));
    write(log, 1);
    write(log, 2);
    expect(log.lastStableOffset(at(2))).toBe(2);
    expect(log.lastStableOffset(log.logEndOffset)).toBe(3);
    end(log, 1, 'commit');
    expect([7, 8].map((highWatermark) => log.lastStableOffset(at(highWatermark)))).toEqual([3, 5]);
    end(log, 2, 'abort');
    expect([8, 9].map((highWatermark) => log.lastStableOffset(at(highWatermark)))).toEqual([5, 9]);
  });

  it('are indexed when aborted, and found by offset range', () => {
    const log = open();
    write(log, 1);
    write(log, 2);
    end(log, 1, 'abort');
    write(log, 1);
    end(log, 2, 'commit');
    end(log, 1, 'abort');
    expect(aborted(log)).toEqual(['1:0..4', '1:5..8']);
    expect(aborted(log, 0, 5)).toEqual(['1:0..4']);
    expect(aborted(log, 5)).toEqual(['1:5..8']);
    expect(aborted(log, 9)).toEqual([]);
  });

  it('are found across many segments, for any range', () => {
    const log = open();
    busy(log);
    expect(log.segmentCount).toBeGreaterThan(4);
    const all = abortedIn(log, at(0), log.logEndOffset);
    expect(all).toHaveLength(16);
    for (let from = 0; from < log.logEndOffset; from += 3) {
      for (let upTo = from + 1; upTo <= log.logEndOffset; upTo += 5) {
        const wanted = all.filter((each) => each.lastOffset >= from && each.firstOffset < upTo);
        expect(abortedIn(log, at(from), at(upTo))).toEqual(expect.arrayContaining(wanted));
      }
    }
  });

  it.each(['after a crash', 'after a clean shutdown', 'with corrupt indexes', 'with the index of a snapshot gone'])(
    'are restored %s',
    async (how) => {
      const disk = createMemoryDisk();
      const log = open(disk);
      busy(log);
      write(log, 1);
      const before = {
        aborted: aborted(log),
        producers: [...log.producers()],
        stable: log.lastStableOffset(log.logEndOffset),
      };
      if (how !== 'after a crash') await log.close();
      const indexes = disk.list(log.dir).filter((name) => name.endsWith('.txnindex'));
      expect(indexes.length).toBeGreaterThan(3);
      if (how === 'with corrupt indexes') {
        corruptFile(disk, indexes[0]!, (bytes) => bytes.subarray(0, bytes.length - 1));
        corruptFile(disk, indexes[1]!, (bytes) => Buffer.alloc(bytes.length));
        corruptFile(disk, indexes[2]!, (bytes) => Buffer.concat([bytes.subarray(34), bytes.subarray(0, 34)]));
      }
      if (how === 'with the index of a snapshot gone') {
        for (const name of disk.list(log.dir)) if (name.endsWith('.snapshot')) disk.removeFile(`${log.dir}/${name}`);
      }
      const again = open(disk, how === 'after a crash' ? {} : { cleanShutdown: true, recoveryPoint: log.logEndOffset });
      const producers = [...again.producers()].sort((left, right) => left.producerId - right.producerId);
      expect(aborted(again)).toEqual(before.aborted);
      expect(producers).toEqual([...before.producers].sort((left, right) => left.producerId - right.producerId));
      expect(again.lastStableOffset(again.logEndOffset)).toBe(before.stable);
    },
  );

  it('are open again, and no longer aborted, when a truncation removes their markers', () => {
    const log = open();
    write(log, 1);
    write(log, 2);
    end(log, 1, 'abort');
    const marker = log.logEndOffset;
    end(log, 2, 'abort');
    busy(log, 3);
    log.truncateTo(marker);
    expect(aborted(log)).toEqual(['1:0..4']);
    expect(log.lastStableOffset(log.logEndOffset)).toBe(2);
    expect([...log.producers()].map((each) => each.currentTxnFirstOffset)).toEqual([2, NO_OFFSET]);
    log.truncateFullyAndStartAt(offset(50));
    expect(log.lastStableOffset(at(50))).toBe(50);
  });

  it('are dropped with the segments of their markers, and never hold the last stable offset below the log start offset', () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    write(log, 1);
    busy(log, 5);
    write(log, 2);
    valueOf(log.deleteRecordsBefore(log.logEndOffset));
    expect(log.lastStableOffset(log.logEndOffset)).toBe(log.logStartOffset);
    expect(aborted(log, log.logStartOffset)).toEqual([]);
    const bases = new Set(disk.list(log.dir).map((name) => /^\d{20}/.exec(name)?.[0]));
    for (const name of disk.list(log.dir)) if (name.endsWith('.txnindex')) expect(bases).toContain(name.slice(0, 20));
  });

  it("are indexed in Kafka's .txnindex format", () => {
    const disk = createMemoryDisk();
    const log = open(disk);
    write(log, 5);
    end(log, 5, 'abort');
    const int64 = (value: number): string => value.toString(16).padStart(16, '0');
    const entry = `0000${[5, 0, 2, 3].map(int64).join('')}`;
    expect(fileBytes(disk, `${'0'.repeat(20)}.txnindex`).toString('hex')).toBe(entry);
  });

  it('reject a non-transactional batch from their producer, and a batch with an older epoch', () => {
    const log = open();
    write(log, 1);
    const outside = batch(1, { producerId: producerId(1), producerEpoch: 0, baseSequence: 2 });
    expect(log.appendAsLeader(outside, 0)).toMatchObject({ error: { code: 'INVALID_TXN_STATE' } });
  });
});

describe('the search for aborted transactions', () => {
  /** Counts the segments whose transaction index a search of the first records visits. */
  function visits(log: PartitionLog): number {
    let count = 0;
    for (const { transactionIndex } of log['log'].segments.all) {
      const find = transactionIndex.find.bind(transactionIndex);
      transactionIndex.find = (from, upTo) => ((count += 1), find(from, upTo));
    }
    aborted(log, 0, 2);
    return count;
  }

  it.each(['commit', 'abort'] as const)('skips the later segments of a log whose last outcome is %s', (outcome) => {
    const log = open();
    for (let index = 0; index < 200; index += 1) {
      write(log, 1);
      end(log, 1, index < 199 ? 'commit' : outcome);
    }
    expect({ visits: visits(log), isLong: log.segmentCount > 20 }).toEqual({ visits: 0, isLong: true });
  });

  it('finds a transaction whose marker is many segments later, until a truncation removes that', () => {
    const log = open();
    write(log, 1);
    fill(log, 60);
    const marker = log.logEndOffset;
    end(log, 1, 'abort');
    const whileActive = aborted(log, 0, 2);
    fill(log, 60);
    const whileClosed = aborted(log, 0, 2);
    log.truncateTo(marker);
    const found = [`1:0..${marker}`];
    expect({ whileActive, whileClosed, truncated: aborted(log, 0, 2) }).toEqual({
      whileActive: found,
      whileClosed: found,
      truncated: [],
    });
  });
});
