import { crc32c } from '@milena/bytes';
import { offset, timestampMs } from '@milena/model';
import { encodeBatch } from '@milena/record-batch';
import { selectBatches } from './select-batches';

const LOG = { logStartOffset: offset(0), logEndOffset: offset(10), lastEpoch: 3, leaderEpoch: 5 };
const EMPTY_LOG = { ...LOG, logStartOffset: offset(10), lastEpoch: -1 };

/** Encodes a batch of two records. */
function batch(at: number, partitionLeaderEpoch: number, magic = 2): Buffer {
  const records = [{ value: null }, { value: null }];
  const bytes = encodeBatch({ baseOffset: offset(at), partitionLeaderEpoch, timestamp: timestampMs(at), records });
  bytes[16] = magic;
  return bytes;
}

function withUnsafeTimestamp(): Buffer {
  const bytes = batch(14, 4);
  bytes.writeBigInt64BE(2n ** 53n, 35);
  bytes.writeUInt32BE(crc32c(bytes.subarray(21)), 17);
  return bytes;
}

const FIRST = batch(12, 4);

describe('selectBatches', () => {
  it('ignores a last batch that is cut anywhere', () => {
    const records = Buffer.concat([FIRST, batch(14, 5)]);
    for (let length = FIRST.length; length < records.length; length += 1) {
      const selected = selectBatches(records.subarray(0, length), LOG);
      expect(selected).toEqual({ bytes: FIRST.length, obstacle: undefined });
    }
    expect(selectBatches(records, LOG)).toMatchObject({ bytes: records.length });
  });

  it.each([
    ['higher epochs', [batch(14, 6), batch(16, 9), batch(18, 0)], { kind: 'higher-epoch', leaderEpoch: 9 }],
    ['a lower epoch', [batch(20, 3)], { kind: 'invalid', offset: 20 }],
    ['an overlap', [batch(13, 4)], { kind: 'invalid', offset: 14 }],
    ['a short message of format v1', [batch(14, 4, 1).subarray(0, 34)], { kind: 'invalid', offset: 14 }],
    ['an intact batch with a timestamp of 2^53', [withUnsafeTimestamp()], { kind: 'invalid', offset: 14 }],
    ['an unknown format', [batch(14, 4, 77)], { kind: 'corrupt' }],
  ])('stops before %s', (_name, rest, obstacle) => {
    expect(selectBatches(Buffer.concat([FIRST, ...rest]), LOG)).toMatchObject({ bytes: FIRST.length, obstacle });
  });

  it.each([
    ['contains the start of an empty log', batch(9, 0), EMPTY_LOG, undefined],
    ['ends before the start of an empty log', batch(8, 0), EMPTY_LOG, 'invalid'],
    ['contains the end of a log with records', batch(9, 3), LOG, 'diverging'],
    ['has a lower epoch than the log', batch(10, 2), LOG, 'invalid'],
    ['has no epoch', batch(10, -1), EMPTY_LOG, 'invalid'],
  ])('decides on a first batch that %s', (_name, records, log, kind) => {
    expect(selectBatches(records, log).obstacle?.kind).toBe(kind);
  });
});
