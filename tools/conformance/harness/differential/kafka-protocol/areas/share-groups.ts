import { until } from '../../../process.ts';
import { newGroup } from '../groups.ts';
import type { KmsgUuid } from '../kmsg-responses.ts';
import { recordBatch } from '../record-batch.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { newTopic, store } from '../topics.ts';

/** The share group under test, and the topic that it consumes. */
interface Place {
  broker: RecordingKafkaClient;
  group: string;
  topic: string;
  topicId: KmsgUuid;
}

/** Member IDs. Kafka requires UUIDs. */
const first = 'AAAAAAAAAAAAAAAAAAAAAQ';
const second = 'AAAAAAAAAAAAAAAAAAAAAg';
const shared = 2;
/** Formats a UUID as Kafka does; raw-client uses its bytes. */
const textOf = (id: KmsgUuid) => Buffer.from(id).toString('base64url');
const joins = { MemberEpoch: 0, SubscribedTopicNames: ['x'] };

export async function sendRequests(broker: RecordingKafkaClient) {
  const { topic, topicId } = await newTopic(broker, 'shared', { configs: { 'retention.ms': '-1' } });
  await store(broker, topic, recordBatch(['a', 'b', 'c', 'd', 'e', 'f']));
  const group = await newGroup(broker, 'sharing');
  await earliest(broker, group);
  const place = { broker, group, topic, topicId };
  await coordinators(place);
  await members(place);
  await records(place);
  await offsets(place);
  await states(place);
}

async function earliest(broker: RecordingKafkaClient, group: string) {
  const Configs = [{ Name: 'share.auto.offset.reset', Op: 0, Value: 'earliest' }];
  await broker.request('IncrementalAlterConfigs', 1, {
    Resources: [{ ResourceType: 32, ResourceName: group, Configs }],
  });
}

async function coordinators({ broker, group, topicId }: Place) {
  const uuid = textOf(topicId);
  const find = async (title: string, version: number, key: string) => {
    const body = { CoordinatorType: shared, CoordinatorKeys: [key] };
    broker.record(title, (await broker.request('FindCoordinator', version, body)).Coordinators[0].ErrorCode);
  };
  await until('a coordinator of shared partitions', 30_000, async () => {
    const body = { CoordinatorType: shared, CoordinatorKeys: [`${group}:${uuid}:0`] };
    return (await broker.request('FindCoordinator', 6, body)).Coordinators[0].ErrorCode === 0;
  });
  await find('coordinator in version 5', 5, `${group}:${uuid}:0`);
  await find('coordinator of a group', 6, group);
  await find('coordinator of a partition that is no number', 6, `${group}:${uuid}:x`);
  await find('coordinator of no topic', 6, `${group}:x:0`);
}

async function members({ broker, group, topic }: Place) {
  const beat = (title: string, more: object) =>
    broker.compare(title, 'ShareGroupHeartbeat', 1, { GroupID: group, MemberID: first, ...more });
  await beat('an empty group', { ...joins, GroupID: '' });
  await beat('an empty member', { ...joins, MemberID: '' });
  await beat('an empty rack', { ...joins, RackID: '' });
  await beat('joins without a subscription', { ...joins, SubscribedTopicNames: null });
  await beat('an epoch of -2', { MemberEpoch: -2 });
  await beat('an unknown group', { MemberEpoch: 3 });
  await beat('an unknown group left', { MemberEpoch: -1 });
  await broker.request('ShareGroupHeartbeat', 1, {
    GroupID: group,
    MemberID: first,
    MemberEpoch: 0,
    SubscribedTopicNames: [topic],
  });
  await until('partitions to be shared', 20_000, async () => {
    const { Groups } = await broker.request('ShareGroupDescribe', 1, { GroupIDs: [group] });
    const [member] = Groups[0].Members ?? [];
    if (member?.Assignment?.TopicPartitions?.length === 1) return true;
    await broker.request('ShareGroupHeartbeat', 1, {
      GroupID: group,
      MemberID: first,
      MemberEpoch: member?.MemberEpoch,
    });
    return false;
  });
  await beat('an unknown member', { MemberID: second, MemberEpoch: 2 });
  await beat('an unknown member leaves', { MemberID: second, MemberEpoch: -1 });
  await beat('an epoch too high', { MemberEpoch: 50 });
  await broker.compare('described as a consumer group', 'ConsumerGroupDescribe', 1, { Groups: [group] });
  await broker.compare('described as a classic one', 'DescribeGroups', 6, { Groups: [group] });
  await broker.compare('described: an unknown one', 'ShareGroupDescribe', 1, { GroupIDs: [broker.named('none')] });
  await broker.compare('described: an empty one', 'ShareGroupDescribe', 1, { GroupIDs: [''] });
  await broker.compare('deleted with members', 'DeleteGroups', 2, { Groups: [group] });
  const consumer = { RebalanceTimeoutMillis: 10_000, Topics: [], MemberID: 'c', ...joins };
  await broker.compare('joined by a consumer', 'ConsumerGroupHeartbeat', 1, { Group: group, ...consumer });
}

/** Repeats ShareFetch until it returns records, because Kafka loads a share partition's state on the first request. */
async function records({ broker, group, topicId }: Place) {
  const partition = (AcknowledgementBatches: readonly object[]) => [
    { TopicID: topicId, Partitions: [{ Partition: 0, AcknowledgementBatches }] },
  ];
  const requested = {
    GroupID: group,
    MaxWaitMillis: 500,
    MinBytes: 1,
    MaxBytes: 1_000_000,
    MaxRecords: 4,
    BatchSize: 4,
  };
  const fetch = async (title: string, more: object) => {
    const body = { ...requested, MemberID: first, ShareAcquireMode: 1, ...more };
    const response = await broker.request('ShareFetch', 2, body);
    const partition = response.Topics?.[0]?.Partitions[0];
    // The bytes carry the time at which they were stored.
    if (partition !== undefined) Object.assign(partition, { Records: partition.Records.length });
    broker.record(title, response);
  };
  const acknowledging = (from: number, to: number, ...AcknowledgeTypes: number[]) => [
    { FirstOffset: from, LastOffset: to, AcknowledgeTypes },
  ];
  const acknowledge = (title: string, epoch: number, batches: readonly object[], more?: object) =>
    broker.compare(title, 'ShareAcknowledge', 2, {
      GroupID: group,
      MemberID: first,
      ShareSessionEpoch: epoch,
      Topics: partition(batches),
      ...more,
    });
  await fetch('fetched without a session', { ShareSessionEpoch: 3, Topics: partition([]) });
  await acknowledge('acknowledged without a session', 3, acknowledging(0, 0, 1));
  await acknowledge('acknowledged to begin with', 0, acknowledging(0, 0, 1));
  await fetch('fetched nothing, with words about records', {
    ShareSessionEpoch: 0,
    Topics: partition(acknowledging(0, 0, 1)),
  });
  await broker.request('ShareFetch', 2, {
    ...requested,
    MemberID: second,
    MaxRecords: 1,
    ShareAcquireMode: 1,
    ShareSessionEpoch: 0,
    Topics: partition([]),
  });
  await broker.request('ShareAcknowledge', 2, {
    GroupID: group,
    MemberID: second,
    ShareSessionEpoch: -1,
    Topics: partition(acknowledging(0, 0, 2)),
  });
  await fetch('fetched', { ShareSessionEpoch: 0, Topics: partition([]) });
  await fetch('fetched in an old epoch', { ShareSessionEpoch: 5 });
  await acknowledge('accepted', 1, acknowledging(0, 0, 1));
  await acknowledge('accepted again', 2, acknowledging(0, 0, 1));
  await acknowledge('never given', 3, acknowledging(4, 4, 1));
  await acknowledge('more than given', 4, acknowledging(1, 9, 1));
  await acknowledge('backwards', 5, acknowledging(3, 1, 1));
  await acknowledge('too few types', 6, acknowledging(1, 3, 1, 1));
  await acknowledge('an unknown type', 7, acknowledging(1, 1, 9));
  await acknowledge('released and accepted', 8, acknowledging(1, 3, 2, 1, 1));
  await acknowledge('a renewal that is not called one', 9, acknowledging(1, 1, 4));
  await fetch('fetched the released one and the rest', { ShareSessionEpoch: 10 });
  await acknowledge('renewed', 11, acknowledging(1, 1, 4), { IsRenewAck: true });
  await acknowledge('rejected', 12, acknowledging(1, 1, 3));
  await fetch('fetched with a word', { ShareSessionEpoch: 13, Topics: partition(acknowledging(4, 5, 1)) });
  await broker.compare('an unknown topic', 'ShareFetch', 2, {
    ...requested,
    MemberID: second,
    ShareSessionEpoch: 0,
    Topics: [{ TopicID: Array<number>(16).fill(7), Partitions: [{ Partition: 0 }] }],
  });
  await acknowledge('closed', -1, []);
  await acknowledge('closed again', -1, []);
}

async function offsets({ broker, group, topic }: Place) {
  const describe = (title: string, GroupID: string, Topics: readonly object[] | null) =>
    broker.compare(title, 'DescribeShareGroupOffsets', 1, { Groups: [{ GroupID, Topics }] });
  await describe('offsets', group, [{ Topic: topic, Partitions: [0] }]);
  await describe('all offsets', group, null);
  await describe('offsets of an unknown topic', group, [{ Topic: broker.named('none'), Partitions: [0] }]);
  await describe('offsets of an unknown group', broker.named('none'), null);
  const alter = (title: string, partition: number, StartOffset: number, more?: object) =>
    broker.compare(title, 'AlterShareGroupOffsets', 0, {
      GroupID: group,
      Topics: [{ Topic: topic, Partitions: [{ Partition: partition, StartOffset }] }],
      ...more,
    });
  const forget = (title: string, Topic: string, more?: object) =>
    broker.compare(title, 'DeleteShareGroupOffsets', 0, { GroupID: group, Topics: [{ Topic }], ...more });
  await alter('altered with members', 0, 2);
  await forget('forgotten with members', topic);
  await broker.compare('left', 'ShareGroupHeartbeat', 1, { GroupID: group, MemberID: first, MemberEpoch: -1 });
  await alter('altered', 0, 2);
  await alter('altered: an unknown partition', 7, 2);
  await alter('altered: an unknown group', 0, 2, { GroupID: broker.named('none') });
  await describe('offsets after that', group, [{ Topic: topic, Partitions: [0] }]);
  await forget('forgotten', topic);
  await forget('forgotten: an unknown topic', broker.named('none'));
  await forget('forgotten: an unknown group', topic, { GroupID: broker.named('none') });
  await describe('offsets when forgotten', group, null);
  await broker.compare('deleted', 'DeleteGroups', 2, { Groups: [group] });
}

/** The share state APIs that brokers send to the share coordinator. */
async function states({ broker, topicId }: Place) {
  const GroupID = broker.named('kept');
  const uuid = textOf(topicId);
  const ofPartition = (more: object) => ({
    GroupID,
    Topics: [{ TopicID: topicId, Partitions: [{ Partition: 0, ...more }] }],
  });
  await until('a coordinator of the state', 30_000, async () => {
    const body = { CoordinatorType: shared, CoordinatorKeys: [`${GroupID}:${uuid}:0`] };
    if ((await broker.request('FindCoordinator', 6, body)).Coordinators[0].ErrorCode !== 0) return false;
    const { Topics } = await broker.request('ReadShareGroupStateSummary', 0, ofPartition({ LeaderEpoch: 0 }));
    return ![14, 15, 16].includes(Topics[0].Partitions[0].ErrorCode);
  });
  const initialize = (title: string, more: object) =>
    broker.compare(title, 'InitializeShareGroupState', 0, ofPartition(more));
  const read = async (title: string, LeaderEpoch: number) => {
    await broker.compare(`${title}: state`, 'ReadShareGroupState', 0, ofPartition({ LeaderEpoch }));
    await broker.compare(`${title}: summary`, 'ReadShareGroupStateSummary', 1, ofPartition({ LeaderEpoch }));
  };
  const write = (
    title: string,
    batches: readonly [first: number, last: number, state: number, deliveryCount: number][],
    more?: object,
  ) =>
    broker.compare(title, 'WriteShareGroupState', 1, {
      ...ofPartition({
        StateEpoch: 3,
        LeaderEpoch: 0,
        StartOffset: 5,
        DeliveryCompleteCount: 0,
        ...more,
        StateBatches: batches.map(([FirstOffset, LastOffset, DeliveryState, DeliveryCount]) => ({
          FirstOffset,
          LastOffset,
          DeliveryState,
          DeliveryCount,
        })),
      }),
    });
  await read('unknown', 0);
  await write('written before the beginning', [[5, 6, 2, 1]]);
  await initialize('initialized', { StateEpoch: 3, StartOffset: 5 });
  await read('initialized', 0);
  await initialize('initialized again', { StateEpoch: 3, StartOffset: 6 });
  await initialize('initialized in an older epoch', { StateEpoch: 2, StartOffset: 7 });
  await write('written', [[5, 9, 0, 1]]);
  await write('written over it', [[6, 7, 2, 1]]);
  await read('written', 0);
  await write('written in an older state', [], { StateEpoch: 2 });
  await write('written in a later state', [], { StateEpoch: 4 });
  await read('a later leader', 2);
  await read('a former leader', 1);
  await write('written by a former leader', [], { LeaderEpoch: 1 });
  await write('moved on', [[8, 8, 4, 2]], { LeaderEpoch: 2, StartOffset: 7 });
  await read('moved on', 2);
  await broker.compare('state deleted', 'DeleteShareGroupState', 0, ofPartition({}));
  await broker.compare('state deleted again', 'DeleteShareGroupState', 0, ofPartition({}));
  await read('deleted', 0);
}
