import { failure, success, timestampMs, ZERO_OFFSET } from '@milena/model';
import { memoryCompressor } from '@milena/platform/testing';
import { encodeBatch } from '@milena/record-batch';
import { deadLetterRecords, type DeadLetterSource } from './dead-letter-records';

test.each([
  ['a batch that is noise', (batch: Buffer) => success({ records: batch.fill(0xff) })],
  ['records that are noise', (batch: Buffer) => success({ records: batch.fill(0xff, 61) })],
  ['a failed download', () => failure('KAFKA_STORAGE_ERROR', 'the store is down')],
])('the dead-letter record for %s has no key or value, which is reported', async (_what, read) => {
  const timestamp = timestampMs(1);
  const batch = { baseOffset: ZERO_OFFSET, partitionLeaderEpoch: 0, timestamp, records: [{ value: Buffer.from('a') }] };
  const partition = {
    topicPartition: { topic: 'events', partition: 0 },
    log: { logEndOffset: 1, fetch: () => read(encodeBatch(batch)) },
  } as unknown as DeadLetterSource['partition'];
  const problems: string[] = [];
  const onUnreadable = (problem: string) => void problems.push(problem);
  const source = { groupId: 'g', partition, copies: true, compressor: memoryCompressor, onUnreadable };
  const given = { firstOffset: 0, lastOffset: 0, deliveryCount: 1, isRejected: true };
  const letters = [];
  for await (const each of deadLetterRecords(source, given)) letters.push(...each);
  expect(letters).toMatchObject([{ key: null, value: null }]);
  expect(problems).toHaveLength(1);
});
