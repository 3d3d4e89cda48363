import fc from 'fast-check';
import decodeByKafkaJs from 'kafkajs/src/protocol/recordBatch/v0/decoder';
import KafkaJsDecoder from 'kafkajs/src/protocol/decoder';
import { runAtOnce, timestampMs, ZERO_OFFSET } from '@milena/model';
import { computeBatchCrc } from './batch-crc';
import { BATCH_FIELD, BATCH_HEADER_BYTES } from './batch-header';
import { checkRecords } from './check-records';
import { decodeRecords } from './decode-records';
import { encodeBatch } from './encode-batch';
import { checkProducedFrame } from './produced-frame';
import { stampTimestamps } from './stamp-batch';
import { validateProducedBatch } from './validate-produced-batch';

const NOW = timestampMs(1767225600000);
const ANY_TIME = {
  mustHaveKey: false,
  decompressedRecordBytesMax: Infinity,
  timestampType: 'CreateTime',
  oldest: -Infinity,
  newest: Infinity,
} as const;

const batch = fc
  .array(
    fc.record({
      key: fc.option(fc.uint8Array({ maxLength: 4 })),
      value: fc.option(fc.uint8Array({ maxLength: 4 })),
      headers: fc.array(
        fc.record({ key: fc.string({ maxLength: 2 }), value: fc.option(fc.uint8Array({ maxLength: 2 })) }),
        {
          maxLength: 2,
        },
      ),
    }),
    { minLength: 1, maxLength: 4 },
  )
  .map((records) => encodeBatch({ baseOffset: ZERO_OFFSET, partitionLeaderEpoch: -1, records, timestamp: NOW }));

/** Small mutations pass validation more often than large ones, so they find more bugs. */
const change = fc.record({
  at: fc.nat(),
  byte: fc.oneof(fc.integer({ min: 0, max: 16 }), fc.integer({ min: 0, max: 255 })),
  inHeader: fc.boolean(),
});

function mutated(original: Buffer, changes: readonly { at: number; byte: number; inHeader: boolean }[]): Buffer {
  const bytes = Buffer.from(original);
  for (const { at, byte, inHeader } of changes) {
    const [start, end] = inHeader ? [BATCH_FIELD.attributes, BATCH_HEADER_BYTES] : [BATCH_HEADER_BYTES, bytes.length];
    bytes[start + (at % (end - start))] = byte;
  }
  bytes.writeUInt32BE(computeBatchCrc(bytes), BATCH_FIELD.crc);
  return bytes;
}

/** Whether the leader would accept the uncompressed batch. If so, its header timestamps are corrected as on append. */
function isAccepted(bytes: Buffer): boolean {
  if (!checkProducedFrame(bytes).ok) return false;
  const header = validateProducedBatch(bytes, bytes.length);
  if (!header.ok || header.value.compression !== 'none') return false;
  const checked = runAtOnce(checkRecords(bytes.subarray(BATCH_HEADER_BYTES), header.value, ANY_TIME));
  if (checked.ok) stampTimestamps(bytes, 'CreateTime', checked.value);
  return checked.ok;
}

describe('a mutated batch that passes validation', () => {
  it("can be fully decoded by Milena's decoder and by kafkajs", async () => {
    let accepted = 0;
    await fc.assert(
      fc.asyncProperty(batch, fc.array(change, { minLength: 1, maxLength: 3 }), async (original, changes) => {
        const bytes = mutated(original, changes);
        if (!isAccepted(bytes)) return;
        accepted += 1;
        const ours = decodeRecords(bytes).map((record) => record.offset);
        const theirs = await decodeByKafkaJs(new KafkaJsDecoder(bytes));
        expect(ours).toEqual(ours.map((_, index) => index));
        expect(theirs.records.map((record) => Number(record.offset))).toEqual(ours);
        expect(ours).toHaveLength(bytes.readInt32BE(BATCH_FIELD.recordCount));
      }),
      { numRuns: 5000, seed: 4 },
    );
    expect(accepted).toBeGreaterThan(500);
  });
});
