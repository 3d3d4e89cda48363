// The lag of a share group that has consumed a topic which ends with an aborted transaction.
import { until } from '../../../process.ts';
import { newGroup } from '../groups.ts';
import type { KmsgUuid, AcquiredRecords } from '../kmsg-responses.ts';
import { newProducer } from '../producer-ids.ts';
import { recordBatch } from '../record-batch.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { newTopic, offsetOf, recordsTo, store } from '../topics.ts';

const MemberID = 'AAAAAAAAAAAAAAAAAAAAAQ';
const ACCEPT = 1;
const GROUP_RESOURCE = 32;
const TRANSACTIONAL = 0x10;

export async function sendRequests(broker: RecordingKafkaClient) {
  const { topic, topicId } = await newTopic(broker, 'share-lag');
  const GroupID = await newGroup(broker, 'share-lag');
  const Configs = [
    { Name: 'share.auto.offset.reset', Op: 0, Value: 'earliest' },
    { Name: 'share.isolation.level', Op: 0, Value: 'read_committed' },
  ];
  await broker.request('IncrementalAlterConfigs', 1, {
    Resources: [{ ResourceType: GROUP_RESOURCE, ResourceName: GroupID, Configs }],
  });
  await store(broker, topic, recordBatch(['a']));
  const consumeAll = await shareConsumer(broker, { GroupID, topic, topicId });
  broker.record('after a record', await consumeAll());
  await abortTransaction(broker, topic);
  broker.record('after an aborted record and its marker', await consumeAll());
}

/** Joins the group. Returns a function that accepts all records, and fails unless the lag reaches 0. */
async function shareConsumer(
  broker: RecordingKafkaClient,
  { GroupID, topic, topicId }: { GroupID: string; topic: string; topicId: KmsgUuid },
) {
  let MemberEpoch = 0;
  await until('the partition to be assigned', 30_000, async () => {
    const body = { GroupID, MemberID, MemberEpoch, SubscribedTopicNames: [topic] };
    const response = await broker.request('ShareGroupHeartbeat', 1, body);
    MemberEpoch = response.MemberEpoch;
    return response.Assignment?.TopicPartitions?.length === 1;
  });
  let epoch = 0;
  let acquired: AcquiredRecords[] = [];
  return () =>
    until('the lag of the share group to be 0', 20_000, async () => {
      const AcknowledgementBatches = acquired.map(({ FirstOffset, LastOffset }) => {
        return { FirstOffset, LastOffset, AcknowledgeTypes: [ACCEPT] };
      });
      const { Topics } = await broker.request('ShareFetch', 2, {
        GroupID,
        MemberID,
        ShareSessionEpoch: epoch++,
        MaxWaitMillis: 100,
        MaxBytes: 1_000_000,
        MaxRecords: 10,
        BatchSize: 10,
        Topics: [{ TopicID: topicId, Partitions: [{ Partition: 0, AcknowledgementBatches }] }],
      });
      acquired = Topics?.[0]?.Partitions[0]?.AcquiredRecords ?? [];
      const { Groups } = await broker.request('DescribeShareGroupOffsets', 1, {
        Groups: [{ GroupID, Topics: [{ Topic: topic, Partitions: [0] }] }],
      });
      const { Lag } = Groups[0].Topics[0].Partitions[0];
      return Lag === 0 && { Lag };
    });
}

async function abortTransaction(broker: RecordingKafkaClient, topic: string) {
  const TransactionalID = broker.named('share-lag');
  await broker.request('FindCoordinator', 4, { CoordinatorType: 1, CoordinatorKeys: [TransactionalID] });
  const { ProducerID, ProducerEpoch } = await until('a producer', 30_000, async () => {
    const response = await broker.request('InitProducerID', 4, { ...newProducer, TransactionalID });
    return response.ErrorCode === 0 && response;
  });
  const producer = { producerId: ProducerID, producerEpoch: ProducerEpoch, baseSequence: 0 };
  const batch = recordBatch(['aborted'], { attributes: TRANSACTIONAL, ...producer });
  await broker.request('Produce', 12, { ...recordsTo(topic, batch), TransactionID: TransactionalID });
  await broker.request('EndTxn', 5, { TransactionalID, ProducerID, ProducerEpoch, Commit: false });
  await until('the abort marker', 20_000, async () => {
    const { Topics } = await broker.request('ListOffsets', 8, offsetOf(topic, -1));
    return Topics[0].Partitions[0].Offset === 3;
  });
}
