import type { MessageInitShape } from '@bufbuild/protobuf';
import { topicName, type AdminCall } from '@milena/admin-api';
import { brokerBackupRpcs, type Plain } from '@milena/cluster-protocol';
import type { MetadataImage } from '@milena/metadata';
import { success, type Result } from '@milena/model';
import type { BackupSchema } from '@milena/proto/admin/backup';
import type { GetRecoveryPointsResponse_Topic } from '@milena/proto/broker/broker_backup';
import type { GatewayContext } from '../gateway-context';
import { logEnds, type LogEnds } from '../groups/offset-lag';
import { partitionKey } from '../partition-key';
import { timestampMessage } from '../timestamp';
import { coordinatorId } from './tiered-broker-ids';

/** The coordinator may have to download the recovery points. */
const POINTS_TIMEOUT_MS = 15_000;

type Topic = Plain<GetRecoveryPointsResponse_Topic>;
type TopicFields = 'oldestTime' | 'topics' | 'deletedTopics' | 'hiddenTopicCount';

/** Returns the fields of `Backup` that `include_topics` requests. Fails if the coordinator cannot read the points. */
export async function topicBackups(
  context: GatewayContext,
  image: MetadataImage,
  call: AdminCall,
): Promise<Result<Pick<Exclude<MessageInitShape<typeof BackupSchema>, { $typeName: string }>, TopicFields>>> {
  const id = coordinatorId(context);
  if (!id.ok) return id;
  const points = await context.callBroker(id.value, brokerBackupRpcs.getRecoveryPoints, {}, call, POINTS_TIMEOUT_MS);
  if (!points.ok) return points;
  const { oldestPointMs, topics: all, deletedTopics: allDeleted } = points.value;
  const mayDescribe = ({ name }: { readonly name: string }) => call.access.may('DESCRIBE', 'TOPIC', name);
  const topics = all.filter(mayDescribe);
  const deleted = allDeleted.filter(mayDescribe);
  const partitions = topics.flatMap((topic) => partitionsOf(image, topic));
  const ends = await logEnds(context, image, partitions, call);
  return success({
    ...(oldestPointMs >= 0 && { oldestTime: timestampMessage(oldestPointMs) }),
    topics: topics.map((topic) => {
      const { name, tiered, compacted, unprotectedReason } = topic;
      const lost = lostOffsetCount(image, topic, ends);
      const known = lost !== undefined && { lostOffsetCount: BigInt(lost) };
      return { topic: topicName(name), tiered, compacted, unprotectedReason, ...known };
    }),
    deletedTopics: deleted.map(({ name, topicId, lastPointMs }) => ({
      topic: topicName(name),
      topicId,
      ...(lastPointMs >= 0 && { lastPointTime: timestampMessage(lastPointMs) }),
    })),
    hiddenTopicCount: all.length - topics.length + allDeleted.length - deleted.length,
  });
}

/** The gateway's metadata may be older or newer than the coordinator's, so either may know more partitions. */
function partitionsOf(image: MetadataImage, { name, endOffsets }: Topic) {
  const length = Math.max(1, endOffsets.length, image.topicByName(name)?.partitionCount ?? 0);
  return Array.from({ length }, (_, partition) => ({ topicPartition: { topic: name, partition } }));
}

function lostOffsetCount(image: MetadataImage, topic: Topic, { logs }: LogEnds): number | undefined {
  let count = 0;
  for (const { topicPartition } of partitionsOf(image, topic)) {
    const log = logs.get(partitionKey(topicPartition));
    if (log === undefined) return undefined;
    const lostFrom = Math.max(log.logStartOffset, topic.endOffsets[topicPartition.partition] ?? 0);
    count += Math.max(0, log.highWatermark - lostFrom);
  }
  return count;
}
