import { offset } from '@milena/model';
import { continuesSnapshot, endOffsetForEpoch } from './epoch-ends';
import { decideFetch } from './fetch-decision';
import { MemoryRaftLog } from '../testing/memory-raft-log';
import { encodeTextBatch } from '../testing/transcripts/text-batches';

/** Creates a log with one record per listed epoch, snapshots that end at `snapshots`, and log start offset `start`. */
function logOf(epochs: readonly number[], snapshots: readonly number[] = [], start = 0): MemoryRaftLog {
  const log = new MemoryRaftLog();
  epochs.forEach((epoch, baseOffset) => {
    log.append(encodeTextBatch({ baseOffset, epoch, values: ['r'] }));
  });
  for (const end of snapshots) log.makeSnapshot(offset(end));
  if (start > 0) log.cleanTo({ offset: offset(start), epoch: 0 });
  return log;
}

const records = { type: 'records' };
const snapshot = (end: number, epoch: number) => ({ type: 'snapshot', snapshotId: { offset: end, epoch } });
const diverging = (epoch: number, endOffset: number) => ({ type: 'diverging', divergingEpoch: { epoch, endOffset } });

describe("the leader's decision on a fetch", () => {
  // Offsets            0  1  2  3  4  5  6  7
  const epochs = [1, 1, 1, 3, 3, 3, 5, 5];

  describe('without snapshots', () => {
    test.each([
      ['an empty log', 0, 0, records],
      ['a prefix', 3, 1, records],
      ['the complete log', 8, 5, records],
      ['more of an epoch than the leader', 5, 1, diverging(1, 3)],
      ['an epoch unknown to the leader', 7, 4, diverging(3, 6)],
    ])('%s', (_, fetchOffset, lastFetchedEpoch, decision) => {
      expect(decideFetch(logOf(epochs), { fetchOffset: offset(fetchOffset), lastFetchedEpoch })).toEqual(decision);
    });
  });

  describe('with snapshots 5-3 and 7-5 on a log that starts at 0', () => {
    test.each([
      ['KAFKA-15078: an empty log gets the snapshot, although the leader has the records', 0, 0, snapshot(7, 5)],
      ['an epoch below the oldest snapshot gets the latest snapshot', 2, 1, snapshot(7, 5)],
      ['an epoch of the oldest snapshot is searched for in the log', 7, 4, diverging(3, 6)],
      ['a prefix of the epoch of the oldest snapshot', 4, 3, records],
    ])('%s', (_, fetchOffset, lastFetchedEpoch, decision) => {
      const log = logOf(epochs, [5, 7]);
      expect(decideFetch(log, { fetchOffset: offset(fetchOffset), lastFetchedEpoch })).toEqual(decision);
    });
  });

  describe('with snapshots 5-3 and 7-5 on a log that starts at 5', () => {
    test.each([
      ['below the log start', 4, 3, snapshot(7, 5)],
      ['below the log start, whatever the epoch', 4, 5, snapshot(7, 5)],
      ['at the log start, with the snapshot epoch', 5, 3, records],
      ['at the log start, with another epoch', 5, 4, snapshot(7, 5)],
      ['after the log start, with an older epoch', 6, 2, snapshot(7, 5)],
      ['an epoch that ends at the fetch offset on the leader too', 6, 3, records],
      ['an unknown epoch', 7, 4, diverging(3, 6)],
    ])('%s', (_, fetchOffset, lastFetchedEpoch, decision) => {
      const log = logOf(epochs, [5, 7], 5);
      expect(decideFetch(log, { fetchOffset: offset(fetchOffset), lastFetchedEpoch })).toEqual(decision);
    });
  });

  test("a log that starts at a snapshot of its last record knows where that record's epoch ends", () => {
    const log = logOf([1, 1, 3], [3], 3);
    expect(decideFetch(log, { fetchOffset: offset(3), lastFetchedEpoch: 3 })).toEqual(records);
    expect(decideFetch(log, { fetchOffset: offset(4), lastFetchedEpoch: 3 })).toEqual(diverging(3, 3));
  });
});

describe('end offset of an epoch', () => {
  test('comes from the snapshot for epochs before the log start offset', () => {
    const log = logOf([1, 1, 2, 3, 3], [3], 3);
    expect(endOffsetForEpoch(log, 2)).toEqual({ offset: 3, epoch: 2 });
    expect(endOffsetForEpoch(log, 1)).toEqual({ offset: 3, epoch: 2 });
    expect(endOffsetForEpoch(log, 3)).toEqual({ offset: 5, epoch: 3 });
  });

  test("an empty log after a snapshot ends with the snapshot's epoch", () => {
    const log = logOf([1, 1, 2], [3], 3);
    expect(endOffsetForEpoch(log, 7)).toEqual({ offset: 3, epoch: 2 });
    expect(log.lastEpoch()).toBe(2);
  });
});

describe('whether a log continues a snapshot', () => {
  test.each<[string, boolean, MemoryRaftLog, number, number]>([
    ['the log has the records of the snapshot', true, logOf([1, 1, 2, 2]), 3, 2],
    ['the log starts at the snapshot end', true, logOf([1, 1, 2, 2], [3], 3), 3, 2],
    ['the log ends at the snapshot end', true, logOf([1, 1]), 2, 1],
    ['the log is shorter', false, logOf([1, 1]), 3, 1],
    ['the log is shorter and has a later epoch', false, logOf([1, 4]), 3, 3],
    ['the log is longer, but has an older epoch at the snapshot end', false, logOf([1, 1, 2, 2, 2]), 4, 3],
    ['the log is empty', false, logOf([]), 4, 3],
    ['the log starts at a newer snapshot', false, logOf([1, 1, 2, 2], [3], 3), 2, 1],
  ])('%s: %s', (_, expected, log, end, epoch) => {
    expect(continuesSnapshot(log, { offset: offset(end), epoch })).toBe(expected);
  });
});
