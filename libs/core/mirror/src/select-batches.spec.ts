import { crc32c } from '@milena/bytes';
import { offset, timestampMs } from '@milena/model';
import { emptyBatch, encodeBatch, readBatchHeader } from '@milena/record-batch';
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

function withValidCrc(bytes: Buffer): Buffer {
  bytes.writeUInt32BE(crc32c(bytes.subarray(21)), 17);
  return bytes;
}

function withLength(length: number): Buffer {
  const bytes = batch(14, 4);
  bytes.writeInt32BE(length, 8);
  return bytes;
}

/** A batch at offset 14 with these attributes and this producer id, and a valid CRC. */
function withAttributes(attributes: number, producerId = -1n): Buffer {
  const bytes = batch(14, 4);
  bytes.writeInt16BE(attributes, 21);
  bytes.writeBigInt64BE(producerId, 43);
  return withValidCrc(bytes);
}

const emptied = (bytes: Buffer) => emptyBatch(bytes, readBatchHeader(bytes));

function withUnsafeProducerId(bytes = batch(14, 4)): Buffer {
  bytes.writeBigInt64BE(2n ** 53n, 43);
  return withValidCrc(bytes);
}

const GZIP = 0x01;
const TRANSACTIONAL = 0x10;
const CONTROL = 0x20;
const FIRST = batch(12, 4);

describe('selectBatches', () => {
  it('ignores a last batch that is cut anywhere', () => {
    const records = Buffer.concat([FIRST, batch(14, 5)]);
    for (let length = FIRST.length; length < records.length; length += 1) {
      const selected = selectBatches(records.subarray(0, length), LOG);
      expect(selected).toEqual({ bytes: FIRST.length, obstacle: undefined });
    }
    expect(selectBatches(records, LOG)).toEqual({ bytes: records.length, obstacle: undefined });
  });

  it.each([
    ['higher epochs', [batch(14, 6), batch(16, 9), batch(18, 0)], { kind: 'higher-epoch', leaderEpoch: 9 }],
    ['a lower epoch', [batch(20, 3)], { kind: 'invalid', offset: 20 }],
    ['an overlap', [batch(13, 4)], { kind: 'invalid', offset: 14, message: expect.stringContaining('overlaps') }],
    ['a short message of format v1', [batch(14, 4, 1).subarray(0, 34)], { kind: 'invalid', offset: 14 }],
    ['an intact batch with a producer id of 2^53', [withUnsafeProducerId()], { kind: 'invalid', offset: 14 }],
    ['an empty batch with a producer id of 2^53', [withUnsafeProducerId(emptied(batch(14, 4)))], { kind: 'invalid' }],
    ['a message of format v0', [batch(14, 4, 0)], { kind: 'invalid', offset: 14 }],
    ['a compressed marker', [withAttributes(CONTROL | GZIP)], { kind: 'invalid' }],
    ['a marker of producer -2', [withAttributes(CONTROL, -2n)], { kind: 'invalid' }],
    ['a transaction of producer -2', [withAttributes(TRANSACTIONAL, -2n)], { kind: 'invalid' }],
    ['a producer id of 2^53 with a wrong CRC', [withUnsafeProducerId().fill(0, 17, 21)], { kind: 'corrupt' }],
    ['a producer id of 2^53 in an incomplete batch', [withUnsafeProducerId().subarray(0, -1)], { kind: 'corrupt' }],
    ['a length below that of a header, with the CRC of no bytes', [withLength(9).fill(0, 17, 21)], { kind: 'corrupt' }],
    ['an unknown format', [batch(14, 4, 77)], { kind: 'corrupt' }],
  ])('stops before %s', (_name, rest, obstacle) => {
    expect(selectBatches(Buffer.concat([FIRST, ...rest]), LOG)).toMatchObject({ bytes: FIRST.length, obstacle });
  });

  it.each([
    ['a batch that compaction has emptied', emptied(batch(14, 4))],
    ['a compressed batch', withAttributes(GZIP)],
    ['a marker without a producer', withAttributes(CONTROL)],
    ['producer -2 outside a transaction', withAttributes(0, -2n)],
  ])('accepts %s', (_name, records) => {
    expect(selectBatches(records, LOG)).toEqual({ bytes: records.length, obstacle: undefined });
  });

  it('diverges at the start of a batch that contains the log end offset', () => {
    expect(selectBatches(batch(9, 3), LOG).obstacle).toEqual({ kind: 'diverging', offset: 9 });
    expect(selectBatches(batch(10, 3), LOG).obstacle).toBeUndefined();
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
