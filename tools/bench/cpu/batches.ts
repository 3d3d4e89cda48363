// The record batches of a workload: keyed JSON records, the same in every run.
import { seededRandom, type SeededRandom } from '../../conformance/harness/seeded-random.ts';
import {
  BATCH_FIELD,
  computeBatchCrc,
  createNodeCompressor,
  model,
  NATIVE_CODECS,
  recordBatch,
} from './product-code.ts';
import type { BatchShape } from './workloads.ts';

const DISTINCT_BATCHES = 16;

function event(random: SeededRandom, user: string) {
  return {
    id: random.below(1e9),
    user,
    event: random.pick(['view', 'click', 'add_to_cart', 'purchase']),
    session: random.bytes(8).toString('hex'),
    url: `https://shop.example.com/products/${random.below(50_000)}`,
    amount: random.below(10_000),
    currency: 'EUR',
    country: random.pick(['DE', 'KR', 'US', 'BR']),
    device: 'mobile',
  };
}

function record(random: SeededRandom, events: number) {
  const user = `user-${100_000 + random.below(900_000)}`;
  const value = JSON.stringify(Array.from({ length: events }, () => event(random, user)));
  return { key: Buffer.from(user), value: Buffer.from(value) };
}

/** Returns encoded batches, and the mean size of the uncompressed record values of a batch. */
export async function encodeBatches({
  compression,
  recordsPerBatch,
  eventsPerRecord,
  isTransactional = false,
  searches,
}: BatchShape): Promise<{ batches: Buffer[]; valueBytes: number }> {
  const random = seededRandom(1);
  const compressor = createNodeCompressor(NATIVE_CODECS);
  const batches = [];
  let valueBytes = 0;
  while (batches.length < DISTINCT_BATCHES) {
    const records = Array.from({ length: recordsPerBatch }, (_, index) => ({
      ...record(random, eventsPerRecord),
      timestamp: model.timestampMs(searches ? index : 0),
    }));
    for (const { value } of records) valueBytes += value.length;
    const plain = recordBatch.encodeBatch({
      baseOffset: model.ZERO_OFFSET,
      partitionLeaderEpoch: -1,
      timestamp: model.timestampMs(0),
      isTransactional,
      records,
    });
    const compress = (codec: Exclude<typeof compression, 'none'>) =>
      compressor.compress(codec, plain.subarray(recordBatch.BATCH_HEADER_BYTES));
    batches.push(
      compression === 'none' ? plain : recordBatch.replaceRecords(plain, compression, await compress(compression)),
    );
  }
  return { batches, valueBytes: valueBytes / DISTINCT_BATCHES };
}

export interface ProducerIdentity {
  producerId: number;
  producerEpoch: number;
}

/** Sets, in place, the header fields that an idempotent producer cannot repeat, and the CRC. */
export function stampForSending(
  batch: Buffer,
  { producerId, producerEpoch }: ProducerIdentity,
  sequence: number,
  timestampMs: number,
) {
  const spanMs = batch.readBigInt64BE(BATCH_FIELD.maxTimestamp) - batch.readBigInt64BE(BATCH_FIELD.baseTimestamp);
  batch.writeBigInt64BE(BigInt(timestampMs), BATCH_FIELD.baseTimestamp);
  batch.writeBigInt64BE(BigInt(timestampMs) + spanMs, BATCH_FIELD.maxTimestamp);
  batch.writeBigInt64BE(BigInt(producerId), BATCH_FIELD.producerId);
  batch.writeInt16BE(producerEpoch, BATCH_FIELD.producerEpoch);
  batch.writeInt32BE(sequence, BATCH_FIELD.baseSequence);
  batch.writeUInt32BE(computeBatchCrc(batch), BATCH_FIELD.crc);
}
