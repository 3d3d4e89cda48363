import { emptyRemoteLog, offset } from '@milena/model';
import { retainedStart, stateWithStart, type RetentionInput } from './remote-retention';

const NOW_MS = 1_800_000_000_000;
const range = (endOffset: number, ageMs: number, segmentCount = 1) => ({
  endOffset: offset(endOffset),
  sizeBytes: 100 * segmentCount,
  retentionTimestamp: NOW_MS - ageMs,
  segmentCount,
});

const startWith = (input: Partial<RetentionInput>): number =>
  retainedStart({
    ranges: [range(10, 3_000), range(20, 1_000), range(30, 2_000)],
    logStartOffset: offset(0),
    localOnlyBytes: 50,
    retentionMs: undefined,
    retentionBytes: undefined,
    nowMs: NOW_MS,
    ...input,
  });

describe('retainedStart', () => {
  it('deletes nothing without limits, or with a retention.ms above the epoch time (KAFKA-17995)', () => {
    expect([startWith({}), startWith({ retentionMs: Number.MAX_SAFE_INTEGER })]).toEqual([0, 0]);
  });

  it('has the bounds of local retention (KAFKA-20091)', () => {
    expect([3_000, 2_999].map((retentionMs) => startWith({ retentionMs }))).toEqual([0, 10]);
    expect([251, 250, 50, 0].map((retentionBytes) => startWith({ retentionBytes }))).toEqual([0, 10, 30, 30]);
  });

  it('deletes only a prefix, so an old segment behind a newer one stays', () => {
    expect(startWith({ retentionMs: 1_500 })).toBe(10);
  });

  it('continues behind the log start offset, and never lowers it', () => {
    expect(startWith({ logStartOffset: offset(20), retentionMs: 1_500 })).toBe(30);
    expect(startWith({ logStartOffset: offset(25) })).toBe(25);
    expect(startWith({ logStartOffset: offset(15), retentionMs: 1_500 })).toBe(15);
  });

  it('retains a page that is not loaded unless all of it may go', () => {
    const ranges = [range(20, 1_000, 2), range(30, 0)];
    expect([250, 150].map((retentionBytes) => startWith({ ranges, retentionBytes }))).toEqual([0, 20]);
  });
});

describe('stateWithStart', () => {
  const ranges = [range(10, 0), range(20, 1_000, 2), range(30, 2_000)];
  const state = { ...emptyRemoteLog(4, offset(0)), endOffset: offset(30), lastEpoch: 2, manifest: 'm' };

  it('counts only the ranges that end above the new start', () => {
    const totals = { sizeBytes: 300, segmentCount: 3, maxTimestamp: NOW_MS - 1_000 };
    expect(stateWithStart(state, ranges, offset(10))).toEqual({ ...state, ...totals, version: 5, startOffset: 10 });
  });

  it('empties the remote log from its end on', () => {
    expect(stateWithStart(state, ranges, offset(30))).toEqual(emptyRemoteLog(5, offset(30)));
  });
});
