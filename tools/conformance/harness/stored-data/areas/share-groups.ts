// A share group with a member, and accepted, released, rejected and undelivered records.
import { deepStrictEqual } from 'node:assert/strict';
import type { KmsgUuid } from '../../differential/kafka-protocol/kmsg-responses.ts';
import { until } from '../../process.ts';
import { WITHIN_MS, type StoredCluster } from '../stored-cluster.ts';

const TOPIC = 'jobs';
const MEMBER = { GroupID: 'workers', MemberID: 'AAAAAAAAAAAAAAAAAAAAAQ' };
const GROUP = 32;
const ACCEPT = 1;
const RELEASE = 2;
const REJECT = 3;

/** Acquires records in a new share session, and returns each range with its delivery count. */
function acquire(stored: StoredCluster, TopicID: KmsgUuid) {
  const limits = { MaxWaitMillis: 500, MinBytes: 1, MaxBytes: 1_000_000, MaxRecords: 100, BatchSize: 100 };
  const body = { ...MEMBER, ...limits, ShareSessionEpoch: 0, Topics: [{ TopicID, Partitions: [{ Partition: 0 }] }] };
  return until('records', WITHIN_MS, async () => {
    const acquired = (await stored.request('ShareFetch', 2, body)).Topics?.[0]?.Partitions[0].AcquiredRecords ?? [];
    return acquired.length > 0 && acquired.map((each) => [each.FirstOffset, each.LastOffset, each.DeliveryCount]);
  });
}

export async function write(stored: StoredCluster) {
  const topicId = await stored.createTopic(TOPIC);
  await stored.produce(TOPIC, ['accepted', 'released', 'rejected', 'accepted']);
  await stored.setConfigs({ ResourceType: GROUP, ResourceName: 'workers' }, { 'share.auto.offset.reset': 'earliest' });
  let beat = await stored.request('ShareGroupHeartbeat', 1, { ...MEMBER, SubscribedTopicNames: [TOPIC] });
  await until('an assignment', WITHIN_MS, async () => {
    if (beat.Assignment?.TopicPartitions?.length === 1) return true;
    beat = await stored.request('ShareGroupHeartbeat', 1, { ...MEMBER, MemberEpoch: beat.MemberEpoch });
    return false;
  });
  await acquire(stored, topicId);
  const batch = { FirstOffset: 0, LastOffset: 3, AcknowledgeTypes: [ACCEPT, RELEASE, REJECT, ACCEPT] };
  const Topics = [{ TopicID: topicId, Partitions: [{ Partition: 0, AcknowledgementBatches: [batch] }] }];
  await stored.request('ShareAcknowledge', 2, { ...MEMBER, ShareSessionEpoch: -1, Topics });
  await stored.produce(TOPIC, ['undelivered']);
  return { topicId, memberEpoch: beat.MemberEpoch };
}

export async function check(stored: StoredCluster, { topicId, memberEpoch }: Awaited<ReturnType<typeof write>>) {
  await stored.request('ShareGroupHeartbeat', 1, { ...MEMBER, MemberEpoch: memberEpoch });
  deepStrictEqual(await acquire(stored, topicId), [
    [1, 1, 2],
    [4, 4, 1],
  ]);
}
