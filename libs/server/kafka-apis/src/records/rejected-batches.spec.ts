import { produce } from '@milena/kafka-protocol';
import { errorCode, NO_EPOCH, producerId, timestampMs, ZERO_OFFSET, type ErrorName } from '@milena/model';
import { encodeBatch } from '@milena/record-batch';
import { appended, EVENTS, FakeBroker, testUuid, topicRecords } from '../testing/fake-broker';

const GAP = 'OUT_OF_ORDER_SEQUENCE_NUMBER';
const FIRST = { name: EVENTS.name, partition: 0, id: 7, producerEpoch: 0, baseSequence: 10 };

/** Produces a batch of two records for which the replica manager returns `error`, and gives the response's error code. */
async function send(broker: FakeBroker, error: ErrorName, overrides: Partial<typeof FIRST> = {}) {
  const { name, partition, id, ...sequence } = { ...FIRST, ...overrides };
  const records = encodeBatch({
    baseOffset: ZERO_OFFSET,
    partitionLeaderEpoch: NO_EPOCH,
    records: [{ value: Buffer.from('a') }, { value: Buffer.from('b') }],
    timestamp: timestampMs(1),
    producerId: producerId(id),
    ...sequence,
  });
  broker.onAppend = ({ entries }) => entries.map((entry) => ({ ...appended(entry, -1), error }));
  const topicData = [{ name, partitionData: [{ index: partition, records }] }];
  const { responses } = await broker.call(produce, 9, { acks: -1, timeoutMs: 1500, topicData, transactionalId: null });
  return responses[0]?.partitionResponses[0]?.errorCode;
}

it.each(['NOT_ENOUGH_REPLICAS', 'NOT_LEADER_OR_FOLLOWER', 'KAFKA_STORAGE_ERROR'] as const)(
  'returns %s for the batches in flight behind one that had this error',
  async (error) => {
    const broker = new FakeBroker();
    await send(broker, error);
    for (const baseSequence of [12, 14, 16, 18])
      expect(await send(broker, GAP, { baseSequence })).toBe(errorCode(error));
  },
);

it('returns the error of a batch for a topic that the broker has only just learned of', async () => {
  const broker = new FakeBroker();
  await send(broker, 'NONE', { name: 'new' });
  broker.commit(topicRecords({ name: 'new', id: testUuid(61) }, [1]));
  expect(await send(broker, GAP, { name: 'new', baseSequence: 12 })).toBe(errorCode('UNKNOWN_TOPIC_OR_PARTITION'));
});

it('returns the error that the client got for a transaction coordinator that was unavailable', async () => {
  const broker = new FakeBroker();
  await send(broker, 'COORDINATOR_LOAD_IN_PROGRESS');
  expect(await send(broker, GAP, { baseSequence: 12 })).toBe(errorCode('NOT_ENOUGH_REPLICAS'));
});

it('reports the gap on another connection', async () => {
  const broker = new FakeBroker();
  await send(broker, 'NOT_ENOUGH_REPLICAS');
  broker.reconnect({ closed: new AbortController().signal });
  expect(await send(broker, GAP, { baseSequence: 12 })).toBe(errorCode(GAP));
});

it('reports the gap to a producer that has given up the rejected batch, when it retries the next one', async () => {
  const broker = new FakeBroker();
  await send(broker, 'NOT_ENOUGH_REPLICAS');
  for (const baseSequence of [12, 14]) await send(broker, GAP, { baseSequence });
  for (const baseSequence of [12, 14]) expect(await send(broker, GAP, { baseSequence })).toBe(errorCode(GAP));
});

it.each([
  ['the rejected batch itself', {}],
  ['a later batch than the next', { baseSequence: 14 }],
  ['another producer', { baseSequence: 12, id: 8 }],
  ['another epoch', { baseSequence: 12, producerEpoch: 1 }],
  ['another partition', { baseSequence: 12, partition: 1 }],
])('reports the gap of %s', async (_, overrides) => {
  const broker = new FakeBroker();
  await send(broker, 'NOT_ENOUGH_REPLICAS');
  expect(await send(broker, GAP, overrides)).toBe(errorCode(GAP));
});

it('reports the gap behind a batch that cannot be retried', async () => {
  const broker = new FakeBroker();
  await send(broker, 'MESSAGE_TOO_LARGE');
  expect(await send(broker, GAP, { baseSequence: 12 })).toBe(errorCode(GAP));
});

it('follows a sequence that wraps', async () => {
  const broker = new FakeBroker();
  await send(broker, 'NOT_ENOUGH_REPLICAS', { baseSequence: 2 ** 31 - 1 });
  expect(await send(broker, GAP, { baseSequence: 1 })).toBe(errorCode('NOT_ENOUGH_REPLICAS'));
});

it('remembers only the most recent rejections of a connection', async () => {
  const broker = new FakeBroker();
  for (let id = 0; id < 100; id++) await send(broker, 'NOT_ENOUGH_REPLICAS', { id });
  expect(await send(broker, GAP, { id: 0, baseSequence: 12 })).toBe(errorCode(GAP));
  expect(await send(broker, GAP, { id: 95, baseSequence: 12 })).toBe(errorCode('NOT_ENOUGH_REPLICAS'));
});
