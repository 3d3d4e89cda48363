import { setTimeout as delay } from 'node:timers/promises';
import { joining, newGroup } from '../groups.ts';
import type { RecordingKafkaClient } from '../recording-kafka-client.ts';
import { newTopic } from '../topics.ts';

type Heartbeat = (title: string, fields: object) => Promise<unknown>;

const nothing = { ActiveTasks: [], StandbyTasks: [], WarmupTasks: [] };

const internal = (Topic: string, more?: object) => ({
  Topic,
  NumPartitions: 0,
  ReplicationFactor: 0,
  Configs: [],
  ...more,
});

const subtopology = (SubtopologyID: string, more: object) => ({
  SubtopologyID,
  SourceTopics: [],
  SourceTopicRegex: [],
  StateChangelogTopics: [],
  RepartitionSinkTopics: [],
  RepartitionSourceTopics: [],
  CopartitionGroups: [],
  ...more,
});

const joins = (subtopologies: readonly object[], more?: object) => ({
  MemberEpoch: 0,
  RebalanceTimeoutMillis: 10_000,
  ProcessID: 'p',
  ...nothing,
  Topology: { Epoch: 0, Subtopologies: subtopologies },
  ...more,
});

export async function sendRequests(broker: RecordingKafkaClient) {
  const { topic } = await newTopic(broker, 'streamed', { partitions: 2 });
  const group = await newGroup(broker, 'streams');
  // Disable the rebalance delays of this group.
  const settings = { 'streams.initial.rebalance.delay.ms': '0', 'streams.assignment.interval.ms': '0' };
  await broker.request('IncrementalAlterConfigs', 1, {
    Resources: [
      {
        ResourceType: 32,
        ResourceName: group,
        Configs: Object.entries(settings).map(([Name, Value]) => ({ Name, Value, Op: 0 })),
      },
    ],
  });
  const plain = joins([subtopology('0', { SourceTopics: [topic] })]);
  const beat = (title: string, more: object, version = 1) =>
    broker.compare(title, 'StreamsGroupHeartbeat', version, { Group: group, MemberID: 'a', ...more });
  await senseless(beat, plain);
  await beat('an unknown group', { MemberEpoch: 3 });
  await beat('an unknown group left', { MemberEpoch: -1 });
  await delay(1_000); // until every broker has the settings
  await beat('joined', plain);
  await beat('alive', { MemberEpoch: 2 });
  await beat('alive in version 0', { MemberEpoch: 2 }, 0);
  await beat('an epoch too high', { MemberEpoch: 5 });
  await beat('an unknown member', { MemberID: 'x', MemberEpoch: 2 });
  await beat('a task that there is not', {
    MemberEpoch: 2,
    ...nothing,
    ActiveTasks: [{ SubtopologyID: '0', Partitions: [7] }],
  });
  await beat('another topology', joins([subtopology('1', { SourceTopics: [topic] })], { MemberID: 'b' }));
  await described(broker, group);
  await offsets(broker, { group, topic });
  await broker.compare('streams joined by a classic member', 'JoinGroup', 5, joining(group));
  await broker.compare('streams joined by a consumer', 'ConsumerGroupHeartbeat', 1, {
    Group: group,
    MemberID: 'c',
    MemberEpoch: 0,
    RebalanceTimeoutMillis: 10_000,
    SubscribedTopicNames: [topic],
    Topics: [],
  });
  await broker.compare('streams deleted with members', 'DeleteGroups', 2, { Groups: [group] });
  await beat('left', { MemberEpoch: -1 });
  await beat('left again', { MemberEpoch: -1 });
  await broker.compare('streams described when empty', 'StreamsGroupDescribe', 1, { Groups: [group] });
  await broker.compare('streams deleted', 'DeleteGroups', 2, { Groups: [group] });
  await topologies(broker, topic);
}

async function senseless(beat: Heartbeat, plain: object) {
  await beat('streams: an empty group', { ...plain, Group: '' });
  await beat('streams: an empty member', { ...plain, MemberID: '' });
  await beat('streams: an empty instance', { ...plain, InstanceID: '' });
  await beat('streams: an empty rack', { ...plain, RackID: '' });
  await beat('streams: joins without a timeout', { ...plain, RebalanceTimeoutMillis: -1 });
  await beat('streams: joins without a topology', { ...plain, Topology: null });
  await beat('streams: joins with tasks', { ...plain, ActiveTasks: [{ SubtopologyID: '0', Partitions: [0] }] });
  await beat('streams: tasks of one kind only', { MemberEpoch: 2, ActiveTasks: [] });
  await beat('streams: an epoch of -3', { MemberEpoch: -3 });
  await beat('streams: away without an instance', { MemberEpoch: -2 });
  await beat('streams: a topology from a member', { ...plain, MemberEpoch: 2 });
  await beat('streams: a pattern', joins([subtopology('0', { SourceTopicRegex: ['a.*'] })]));
  await beat('streams: a topic of Kafka', joins([subtopology('0', { SourceTopics: ['__consumer_offsets'] })]));
  await beat('streams: no name of a topic', joins([subtopology('0', { SourceTopics: ['a b'] })]));
  const changelog = internal('kept', { NumPartitions: 3 });
  await beat('streams: a changelog with partitions', joins([subtopology('0', { StateChangelogTopics: [changelog] })]));
}

async function described(broker: RecordingKafkaClient, group: string) {
  const describe = (title: string, version: number, Groups: readonly string[]) =>
    broker.compare(title, 'StreamsGroupDescribe', version, { Groups });
  await describe('streams described', 1, [group]);
  await describe('streams described in version 0', 0, [group]);
  await describe('streams described: an unknown one', 1, [broker.named('none')]);
  await describe('streams described: an empty one', 1, ['']);
  await broker.compare('streams described as a consumer group', 'ConsumerGroupDescribe', 1, { Groups: [group] });
  await broker.compare('streams described as a classic group', 'DescribeGroups', 5, { Groups: [group] });
  await broker.compare('streams listed', 'ListGroups', 5, { TypesFilter: ['streams'] });
}

async function offsets(broker: RecordingKafkaClient, { group, topic }: { group: string; topic: string }) {
  const commit = (title: string, more?: object, version = 9) =>
    broker.compare(title, 'OffsetCommit', version, {
      Group: group,
      Generation: 2,
      MemberID: 'a',
      ...more,
      Topics: [{ Topic: topic, Partitions: [{ Partition: 0, Offset: 5, LeaderEpoch: -1 }] }],
    });
  await commit('streams committed');
  await commit('streams committed in version 8', {}, 8);
  await commit('streams committed in an old epoch', { Generation: 1 });
  await commit('streams committed by an unknown member', { MemberID: 'x' });
  await commit('streams committed by nobody', { Generation: -1, MemberID: '' });
  const fetch = (title: string, more?: object) =>
    broker.compare(title, 'OffsetFetch', 9, {
      Groups: [{ Group: group, MemberID: 'a', MemberEpoch: 2, Topics: [{ Topic: topic, Partitions: [0] }], ...more }],
    });
  await fetch('streams fetched');
  await fetch('streams fetched in an old epoch', { MemberEpoch: 1 });
  await fetch('streams fetched by an unknown member', { MemberID: 'x' });
  await broker.compare('a streams offset deleted', 'OffsetDelete', 0, {
    Group: group,
    Topics: [{ Topic: topic, Partitions: [{ Partition: 0 }] }],
  });
}

/** Heartbeat responses for topologies whose topics are missing, misconfigured or invalid. */
async function topologies(broker: RecordingKafkaClient, topic: string) {
  const { topic: wide } = await newTopic(broker, 'wide', { partitions: 3 });
  const [words, kept, gone] = ['words', 'kept', 'gone'].map((name) => broker.named(name));
  const together = [{ SourceTopics: [0, 1], SourceTopicRegex: [], RepartitionSourceTopics: [] }];
  const applications = {
    'a source missing': [subtopology('0', { SourceTopics: [gone] })],
    'sources that do not go together': [subtopology('0', { SourceTopics: [topic, wide], CopartitionGroups: together })],
    'an internal topic made otherwise': [
      subtopology('0', { SourceTopics: [topic], StateChangelogTopics: [internal(wide)] }),
    ],
    'repartition topics in a circle': [
      subtopology('0', { RepartitionSourceTopics: [internal(words!)], RepartitionSinkTopics: [kept] }),
      subtopology('1', { RepartitionSourceTopics: [internal(kept!)], RepartitionSinkTopics: [words] }),
    ],
    'a repartition topic without a producer': [
      subtopology('0', { SourceTopics: [topic], RepartitionSourceTopics: [internal(words!)] }),
    ],
    'internal topics missing': [
      subtopology('0', { SourceTopics: [topic], RepartitionSinkTopics: [words] }),
      subtopology('1', { RepartitionSourceTopics: [internal(words!)] }),
    ],
  };
  for (const [what, subtopologies] of Object.entries(applications)) {
    const group = await newGroup(broker, `streams-${what.replaceAll(' ', '-')}`);
    await broker.compare(`streams: ${what}`, 'StreamsGroupHeartbeat', 1, {
      Group: group,
      MemberID: 'a',
      ...joins(subtopologies),
    });
  }
}
