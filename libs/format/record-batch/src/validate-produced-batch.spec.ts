import { offset, producerId, timestampMs, ZERO_OFFSET, type ErrorName } from '@milena/model';
import { computeBatchCrc } from './batch-crc';
import { BATCH_FIELD } from './batch-header';
import { encodeBatch, type NewBatch } from './encode-batch';
import { checkProducedFrame, declaredCompression, declaresTransaction } from './produced-frame';
import { validateProducedBatch } from './validate-produced-batch';

const NOW = timestampMs(1767225600000);

function batch(overrides: Partial<NewBatch> = {}): Buffer {
  const records = [{ value: Buffer.from('a') }, { value: Buffer.from('b') }];
  return encodeBatch({ baseOffset: ZERO_OFFSET, partitionLeaderEpoch: -1, records, timestamp: NOW, ...overrides });
}

/** Returns a batch with some bytes changed and its CRC recomputed. */
function resealed(change: (bytes: Buffer) => void): Buffer {
  const bytes = batch();
  change(bytes);
  bytes.writeUInt32BE(computeBatchCrc(bytes), BATCH_FIELD.crc);
  return bytes;
}

const IDEMPOTENT = { producerId: producerId(9), producerEpoch: 0, baseSequence: 0 };
const withLength = (length: number) => resealed((bytes) => bytes.writeInt32BE(length, BATCH_FIELD.batchLength));

// Unless noted, each expected error is what Apache Kafka 4.4 returns for the same bytes.
describe('checkProducedFrame', () => {
  it('accepts one complete batch', () => expect(checkProducedFrame(batch())).toMatchObject({ ok: true }));

  it.each<[string, Buffer, ErrorName]>([
    ['nothing', Buffer.alloc(0), 'INVALID_RECORD'],
    ['half a header', batch().subarray(0, 30), 'INVALID_RECORD'],
    ['a length and no format', batch().subarray(0, 16), 'INVALID_RECORD'],
    ['a truncated batch', batch().subarray(0, -1), 'INVALID_RECORD'],
    ['a length beyond the bytes', withLength(2 ** 30), 'INVALID_RECORD'],
    ['zeros', Buffer.alloc(70), 'CORRUPT_MESSAGE'],
    ['a negative length', withLength(-1), 'CORRUPT_MESSAGE'],
    ['a length below any batch', withLength(13), 'CORRUPT_MESSAGE'],
    ['a length below this header', withLength(48), 'CORRUPT_MESSAGE'],
    ['a format to come', resealed((bytes) => bytes.writeInt8(3, BATCH_FIELD.magic)), 'CORRUPT_MESSAGE'],
    ['an old format', resealed((bytes) => bytes.writeInt8(1, BATCH_FIELD.magic)), 'INVALID_RECORD'],
    ['two batches', Buffer.concat([batch(), batch()]), 'INVALID_RECORD'],
    ['zeros after the batch', Buffer.concat([batch(), Buffer.alloc(70)]), 'CORRUPT_MESSAGE'],
    [
      'half a batch after the batch, which Kafka drops',
      Buffer.concat([batch(), batch()]).subarray(0, -1),
      'INVALID_RECORD',
    ],
  ])('rejects %s', (_name, bytes, code) => {
    expect(checkProducedFrame(bytes)).toMatchObject({ ok: false, error: { code } });
  });
});

it('reads the declared attributes only from a complete v2 header', () => {
  const declared = (bytes: Buffer) => [declaresTransaction(bytes), declaredCompression(bytes)];
  const marked = resealed((bytes) => bytes.writeInt16BE(0x14, BATCH_FIELD.attributes));
  expect(declared(batch())).toEqual([false, 'none']);
  expect(declared(marked)).toEqual([true, 'zstd']);
  expect(declared(marked.subarray(0, 60))).toEqual([false, 'none']);
  expect(declared(marked.fill(1, BATCH_FIELD.magic, BATCH_FIELD.magic + 1))).toEqual([false, 'none']);
});

describe('validateProducedBatch', () => {
  it.each([
    ['a plain batch', batch()],
    ['an idempotent batch', batch(IDEMPOTENT)],
    ['a transactional batch', batch({ ...IDEMPOTENT, isTransactional: true })],
    ['a compressed batch', resealed((bytes) => bytes.writeInt16BE(3, BATCH_FIELD.attributes))],
    ['attributes without a meaning', resealed((bytes) => bytes.writeInt16BE(0x4080, BATCH_FIELD.attributes))],
  ])('accepts %s', (_name, bytes) => {
    expect(validateProducedBatch(bytes, 1000)).toMatchObject({ ok: true, value: { recordCount: 2 } });
  });

  it.each<[string, Buffer, ErrorName]>([
    ['a bad CRC', batch().fill(0, 20, 21), 'CORRUPT_MESSAGE'],
    ['too many bytes', batch({ records: [{ value: Buffer.alloc(1000) }] }), 'MESSAGE_TOO_LARGE'],
    ['a base offset other than 0', batch({ baseOffset: offset(5) }), 'INVALID_RECORD'],
    ['a control batch', batch({ isControl: true }), 'INVALID_RECORD'],
    ['no records', resealed((bytes) => bytes.writeInt32BE(0, BATCH_FIELD.recordCount)), 'INVALID_RECORD'],
    ['a wrong record count', resealed((bytes) => bytes.writeInt32BE(3, BATCH_FIELD.recordCount)), 'INVALID_RECORD'],
    [
      'a last offset that lies',
      resealed((bytes) => bytes.writeInt32BE(7, BATCH_FIELD.lastOffsetDelta)),
      'INVALID_RECORD',
    ],
    ['an unknown codec', resealed((bytes) => bytes.writeInt16BE(5, BATCH_FIELD.attributes)), 'UNKNOWN_SERVER_ERROR'],
    ['a producer without sequence', batch({ ...IDEMPOTENT, baseSequence: -1 }), 'INVALID_RECORD'],
    ['a producer without epoch', batch({ ...IDEMPOTENT, producerEpoch: -1 }), 'INVALID_RECORD'],
  ])('rejects %s', (_name, bytes, code) => {
    expect(validateProducedBatch(bytes, 1000)).toMatchObject({ ok: false, error: { code } });
  });
});
