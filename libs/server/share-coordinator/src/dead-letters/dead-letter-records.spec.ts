import { timestampMs, ZERO_OFFSET } from '@milena/model';
import { memoryCompressor } from '@milena/platform/testing';
import { encodeBatch, type NewRecord } from '@milena/record-batch';
import { deadLetterRecords, type DeadLetterSource } from './dead-letter-records';

/** Returns the dead-letter records for the first record of a batch, and the problems that were reported. */
async function firstLetter(records: readonly NewRecord[], read: (batch: Buffer) => unknown) {
  const batch = { baseOffset: ZERO_OFFSET, partitionLeaderEpoch: 0, timestamp: timestampMs(1), records };
  const partition = {
    topicPartition: { topic: 'events', partition: 0 },
    log: { logEndOffset: records.length, fetch: () => read(encodeBatch(batch)) },
  } as unknown as DeadLetterSource['partition'];
  const problems: string[] = [];
  const onUnreadable = (problem: string) => void problems.push(problem);
  const source = { groupId: 'g', partition, copies: true, compressor: memoryCompressor, onUnreadable };
  const given = { firstOffset: 0, lastOffset: 0, deliveryCount: 1, isRejected: true };
  const letters = [];
  for await (const each of deadLetterRecords(source, given)) letters.push(...each);
  return { letters, problems };
}

test.each([
  ['a batch that is noise', (batch: Buffer) => ({ kind: 'ready', records: batch.fill(0xff) })],
  ['records that are noise', (batch: Buffer) => ({ kind: 'ready', records: batch.fill(0xff, 61) })],
  [
    'a failed download',
    () => ({ kind: 'failed', error: { code: 'KAFKA_STORAGE_ERROR', message: 'the store is down' } }),
  ],
])('the dead-letter record for %s has no key or value, which is reported', async (_what, read) => {
  const { letters, problems } = await firstLetter([{ value: Buffer.from('a') }], read);
  expect(letters).toMatchObject([{ key: null, value: null }]);
  expect(problems).toHaveLength(1);
});

// A small compressed batch can have millions of either. Here they are noise, which fails if it is decoded.
test.each([
  ['headers', [{ value: Buffer.from('a'), headers: [{ key: 'name', value: null }] }]],
  ['later records', [{ value: Buffer.from('a') }, { value: Buffer.from('b') }]],
])('a dead-letter record is copied without decoding the %s', async (_what, records) => {
  const read = (batch: Buffer) => ({ kind: 'ready', records: batch.fill(0xff, batch.length - 6) });
  expect(await firstLetter(records, read)).toMatchObject({ letters: [{ value: Buffer.from('a') }], problems: [] });
});
