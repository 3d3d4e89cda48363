// A committed, an aborted and an open transaction, each with a record and a group's offset.
import { deepStrictEqual, equal } from 'node:assert/strict';
import { newProducer } from '../../differential/kafka-protocol/producer-ids.ts';
import { until } from '../../process.ts';
import { DAY_MS, WITHIN_MS, type StoredCluster } from '../stored-cluster.ts';

const TOPIC = 'transactions';
const GROUP = 'transactional';
const TRANSACTIONAL = 0x10;

export async function initProducer(stored: StoredCluster, TransactionalID: string) {
  const body = { ...newProducer, TransactionalID, TransactionTimeoutMillis: DAY_MS };
  const { ProducerID, ProducerEpoch } = await stored.request('InitProducerID', 4, body);
  return { TransactionalID, ProducerID, ProducerEpoch };
}

type Producer = Awaited<ReturnType<typeof initProducer>>;

/** ZooKeeper mode has no transaction.version, so a producer there adds its partitions itself (KIP-890). */
export async function produceInTransaction(
  stored: StoredCluster,
  producer: Producer,
  { topic = TOPIC, value, baseSequence }: { topic?: string; value: string; baseSequence: number },
) {
  if (!stored.has('quorum'))
    await stored.request('AddPartitionsToTxn', 3, { ...producer, Topics: [{ Topic: topic, Partitions: [0] }] });
  const { TransactionalID: transactionalId, ProducerID: producerId, ProducerEpoch: producerEpoch } = producer;
  const header = { attributes: TRANSACTIONAL, producerId, producerEpoch, baseSequence };
  return stored.produce(topic, [value], { ...header, transactionalId });
}

/** Begins a transaction whose record and offset metadata are `name`. */
async function begin(stored: StoredCluster, name: string) {
  const producer = await initProducer(stored, name);
  const Offset = await produceInTransaction(stored, producer, { value: name, baseSequence: 0 });
  const Topics = [{ Topic: TOPIC, Partitions: [{ Partition: 0, Offset, LeaderEpoch: -1, Metadata: name }] }];
  if (!stored.has('quorum')) await stored.request('AddOffsetsToTxn', 3, { ...producer, Group: GROUP });
  await stored.request('TxnOffsetCommit', stored.has('quorum') ? 5 : 4, {
    ...producer,
    Group: GROUP,
    Generation: -1,
    Topics,
  });
  return producer;
}

export async function end(stored: StoredCluster, producer: Producer, Commit: boolean) {
  await stored.request('EndTxn', stored.has('quorum') ? 5 : 4, { ...producer, Commit });
  await until('the markers', WITHIN_MS, async () => {
    const described = await stored.request('DescribeTransactions', 0, { TransactionalIDs: [producer.TransactionalID] });
    return described.TransactionStates[0].State.startsWith('Complete');
  });
}

export async function write(stored: StoredCluster) {
  await stored.createTopic(TOPIC);
  await stored.findCoordinator(0, GROUP);
  await stored.findCoordinator(1, 'committed');
  const committed = await begin(stored, 'committed');
  await end(stored, committed, true);
  await end(stored, await begin(stored, 'aborted'), false);
  const open = await begin(stored, 'open');
  await stored.produce(TOPIC, ['behind the open one']);
  return { committed, open };
}

export async function check(stored: StoredCluster, { committed, open }: Awaited<ReturnType<typeof write>>) {
  const all = ['0 committed', '2 aborted', '4 open', '5 behind the open one'];
  deepStrictEqual(await stored.read(TOPIC, { isolation: 'read_uncommitted' }), all);
  deepStrictEqual(await stored.read(TOPIC), ['0 committed']);
  deepStrictEqual(await stored.committed(GROUP, TOPIC), [0, 'committed']);

  await produceInTransaction(stored, open, { value: 'still open', baseSequence: 1 });
  await end(stored, open, true);
  deepStrictEqual(await stored.read(TOPIC), ['0 committed', '4 open', '5 behind the open one', '6 still open']);
  deepStrictEqual(await stored.committed(GROUP, TOPIC), [4, 'open']);
  equal((await initProducer(stored, 'committed')).ProducerID, committed.ProducerID);
}
