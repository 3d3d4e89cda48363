import type { shareFetch, RequestOf } from '@milena/kafka-protocol';
import type { MetadataImage } from '@milena/metadata';
import { errorCode, errorInfo, NO_EPOCH, NO_NODE, type ErrorName, type Uuid } from '@milena/model';
import type { ShareMemberRequest } from '@milena/share-coordinator';
import type { ClientConnection } from '../client-connection';
import type { LeaderHints } from '../records/leader-hints';

type Request = Pick<
  RequestOf<typeof shareFetch>,
  'groupId' | 'memberId' | 'shareSessionEpoch' | 'isRenewAck' | 'topics'
>;

/** Extracts the session fields and acknowledgements that ShareFetch and ShareAcknowledge have in common. */
export function shareSessionRequest(
  { groupId, memberId, shareSessionEpoch, isRenewAck, topics }: Request,
  { closed }: ClientConnection,
): ShareMemberRequest {
  return {
    closed,
    groupId: groupId ?? '',
    memberId: memberId ?? '',
    epoch: shareSessionEpoch,
    isRenewal: isRenewAck,
    acknowledgements: topics.flatMap(({ topicId, partitions }) =>
      partitions
        .filter(({ acknowledgementBatches }) => acknowledgementBatches.length > 0)
        .map(({ partitionIndex: partition, acknowledgementBatches: batches }) => ({ topicId, partition, batches })),
    ),
  };
}

/** Groups partition responses by topic id. */
export function byTopic<T>(entries: Iterable<{ readonly topicId: Uuid; readonly response: T }>) {
  const topics = new Map<Uuid, T[]>();
  for (const { topicId, response } of entries) {
    if (!topics.has(topicId)) topics.set(topicId, []);
    topics.get(topicId)?.push(response);
  }
  return [...topics].map(([topicId, partitions]) => ({ topicId, partitions }));
}

/** The `errorCode` and default `errorMessage` of an error; the message is null for NONE. */
export function errorWithText(error: ErrorName): { readonly errorCode: number; readonly errorMessage: string | null } {
  return { errorCode: errorCode(error), errorMessage: error === 'NONE' ? null : errorInfo(error).text };
}

const NOT_CONCERNED = { leaderId: 0, leaderEpoch: 0 };
const UNKNOWN = { leaderId: NO_NODE, leaderEpoch: NO_EPOCH };

/** The `currentLeader` field of a partition response. It names a leader only with NOT_LEADER_OR_FOLLOWER. */
export function currentLeaderField(
  hints: LeaderHints,
  image: MetadataImage,
  { topicId, partition, error }: { readonly topicId: Uuid; readonly partition: number; readonly error: ErrorName },
) {
  if (error !== 'NOT_LEADER_OR_FOLLOWER') return NOT_CONCERNED;
  const topic = image.topicById(topicId)?.name;
  return (topic === undefined ? null : hints.for({ error, topicPartition: { topic, partition } })) ?? UNKNOWN;
}
