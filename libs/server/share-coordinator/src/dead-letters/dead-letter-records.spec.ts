import { success, timestampMs, ZERO_OFFSET } from '@milena/model';
import { memoryCompressor } from '@milena/platform/testing';
import { encodeBatch } from '@milena/record-batch';
import { deadLetterRecords, type DeadLetterSource } from './dead-letter-records';

test.each([
  ['a batch that is noise', (batch: Buffer) => batch.fill(0xff)],
  ['records that are noise', (batch: Buffer) => batch.fill(0xff, 61)],
])('the dead-letter record for %s has no key or value', async (_what, corruption) => {
  const timestamp = timestampMs(1);
  const batch = { baseOffset: ZERO_OFFSET, partitionLeaderEpoch: 0, timestamp, records: [{ value: Buffer.from('a') }] };
  const records = corruption(encodeBatch(batch));
  const partition = {
    topicPartition: { topic: 'events', partition: 0 },
    log: { logEndOffset: 1, fetch: () => success({ records }) },
  } as unknown as DeadLetterSource['partition'];
  const source = { groupId: 'g', partition, copies: true, compressor: memoryCompressor };
  const given = { firstOffset: 0, lastOffset: 0, deliveryCount: 1, isRejected: true };
  const letters = [];
  for await (const each of deadLetterRecords(source, given)) letters.push(...each);
  expect(letters).toMatchObject([{ key: null, value: null }]);
});
