import { timestampMs, ZERO_OFFSET } from '@milena/model';
import { memoryCompressor } from '@milena/platform/testing';
import { encodeBatch, type NewRecord } from '@milena/record-batch';
import { deadLetterRecords, type DeadLetterSource } from './dead-letter-records';

/** Returns the dead-letter records for a batch up to the log start offset, and the problems that were reported. */
async function firstLetters(records: readonly NewRecord[], read: (batch: Buffer) => unknown, logStartOffset = 0) {
  const batch = { baseOffset: ZERO_OFFSET, partitionLeaderEpoch: 0, timestamp: timestampMs(1), records };
  const partition = {
    topicPartition: { topic: 'events', partition: 0 },
    log: { logStartOffset, logEndOffset: records.length, fetch: () => read(encodeBatch(batch)) },
  } as unknown as DeadLetterSource['partition'];
  const problems: string[] = [];
  const onUnreadable = (problem: string) => void problems.push(problem);
  const handlers = { copies: () => true, onUnreadable, onStorageError: () => Promise.resolve() };
  const source = {
    groupId: 'g',
    partition,
    compressor: memoryCompressor,
    closed: new AbortController().signal,
    ...handlers,
  };
  const given = { firstOffset: 0, lastOffset: logStartOffset, deliveryCount: 1, isRejected: true };
  const letters = [];
  for await (const each of deadLetterRecords(source, given)) letters.push(...each);
  return { letters, problems };
}

test.each([
  ['a batch that is noise', (batch: Buffer) => ({ kind: 'ready', records: batch.fill(0xff) })],
  ['records that are noise', (batch: Buffer) => ({ kind: 'ready', records: batch.fill(0xff, 61) })],
  ['a corrupt batch', () => ({ kind: 'failed', error: { code: 'CORRUPT_MESSAGE', message: 'CRC mismatch' } })],
])('the dead-letter record for %s has no key or value, which is reported', async (_what, read) => {
  const { letters, problems } = await firstLetters([{ value: Buffer.from('a') }], read);
  expect(letters).toMatchObject([{ key: null, value: null }]);
  expect(problems).toHaveLength(1);
});

test('a record after deleted ones is copied', async () => {
  const records = ['a', 'b'].map((value) => ({ value: Buffer.from(value) }));
  const { letters } = await firstLetters(records, (batch) => ({ kind: 'ready', records: batch }), 1);
  expect(letters).toMatchObject([{ value: null }, { value: Buffer.from('b') }]);
});

// A small compressed batch can have millions of either. Here they are noise, which fails if it is decoded.
test.each([
  ['headers', [{ value: Buffer.from('a'), headers: [{ key: 'name', value: null }] }]],
  ['later records', [{ value: Buffer.from('a') }, { value: Buffer.from('b') }]],
])('a dead-letter record is copied without decoding the %s', async (_what, records) => {
  const read = (batch: Buffer) => ({ kind: 'ready', records: batch.fill(0xff, batch.length - 6) });
  expect(await firstLetters(records, read)).toMatchObject({ letters: [{ value: Buffer.from('a') }], problems: [] });
});
