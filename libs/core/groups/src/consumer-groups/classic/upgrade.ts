import { MalformedInput } from '@milena/bytes';
import { PartitionsBuilder, type ConsumerMember, type OwnedPartitions, type Partitions } from '@milena/group-metadata';
import { consumerAssignment, consumerSubscription } from '@milena/kafka-protocol';
import { addToSet, failure, success, type Result } from '@milena/model';
import type { ClassicGroup } from '../../classic-groups/classic-group';
import type { GroupMember } from '../../classic-groups/group-member';
import { CONSUMER_PROTOCOL_TYPE } from '../../classic-groups/subscribed-topics';
import type { TopicsView } from '../../topics-view';
import type { GroupEdit } from '../group-edit';

/** Partitions by topic name, as the consumer protocol lists them. */
type NamedPartitions = readonly { readonly topic: string; readonly partitions: readonly number[] }[];

/** The protocol name of the client-side assignor of Kafka Streams. */
const STREAMS_ASSIGNOR = 'stream';

/**
 * Upgrades a classic group to a consumer group (KIP-848) with the same members and assignments. The members keep using
 * the classic protocol. `edit` must be of a new group. Returns GROUP_ID_NOT_FOUND if the upgrade is not allowed, the
 * members are not consumers, or they depend on a custom assignor.
 */
export function upgradeGroup(edit: GroupEdit, classic: ClassicGroup): Result<void> {
  const { members, protocolType, generationId } = classic;
  const { canUpgrade, membersMax } = edit.around.settings;
  if (!canUpgrade || protocolType !== CONSUMER_PROTOCOL_TYPE || members.size > membersMax) {
    return failure(
      'GROUP_ID_NOT_FOUND',
      `Group ${classic.groupId} is not a consumer group and cannot be upgraded to one.`,
    );
  }
  const protocolName = classic.protocolName ?? classic.selectProtocol();
  const taken = new Set<string>();
  try {
    const converted = [...members.values()].map((member) => convertMember(member, protocolName, edit.around.topics));
    // The broker's assignors produce no user data. Kafka Streams needs it, but has none yet during some rebalances.
    if (protocolName === STREAMS_ASSIGNOR || converted.some(({ hasUserData }) => hasUserData)) {
      return failure(
        'GROUP_ID_NOT_FOUND',
        `Cannot upgrade classic group ${classic.groupId}: its members use a custom assignor (${protocolName}). Use another group id, or switch them to a default assignor first.`,
      );
    }
    edit.write({ type: 'ConsumerGroupMetadata', value: { epoch: generationId, topicsHash: 0 } });
    for (const { memberId, member, partitions } of converted) {
      const assigned = new PartitionsBuilder<number>();
      for (const [topicId, ofTopic] of partitions) {
        for (const partition of ofTopic) {
          // During a rebalance, two members may both claim a partition that one of them has lost.
          if (taken.has(`${topicId}${partition}`)) continue;
          taken.add(`${topicId}${partition}`);
          assigned.set(topicId, partition, generationId);
        }
      }
      writeMember(edit, { memberId, member, assigned: assigned.finish(), epoch: generationId });
    }
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
    return failure(
      'GROUP_ID_NOT_FOUND',
      `Cannot upgrade classic group ${classic.groupId}: its members do not use the consumer protocol format.`,
    );
  }
  const value = { assignmentEpoch: generationId, assignedAtMs: 0 };
  edit.write({ type: 'ConsumerGroupTargetMetadata', value });
  return success(undefined);
}

function writeMember(
  edit: GroupEdit,
  converted: {
    readonly memberId: string;
    readonly member: ConsumerMember;
    readonly assigned: OwnedPartitions;
    readonly epoch: number;
  },
): void {
  const { memberId, member, assigned, epoch } = converted;
  const target = new Map([...assigned].map(([topicId, ofTopic]) => [topicId, new Set(ofTopic.keys())]));
  edit.writeMember(memberId, member);
  edit.write({ type: 'ConsumerGroupTargetMember', memberId, value: target });
  edit.writeCurrentAssignment(memberId, {
    epoch,
    previousEpoch: epoch,
    state: 'stable',
    assigned,
    revoking: new Map(),
  });
}

function convertMember(member: GroupMember, protocolName: string | undefined, topics: TopicsView) {
  const { memberId, groupInstanceId, traits, assignment } = member;
  const { clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs, protocols } = traits;
  const subscription = consumerSubscription.decode(member.metadataFor(protocolName));
  const assigned = assignment.length === 0 ? undefined : consumerAssignment.decode(assignment);
  // During a classic rebalance there is no assignment, but cooperative members still own their partitions.
  const named = assigned?.assignedPartitions ?? subscription.ownedPartitions;
  return {
    memberId,
    hasUserData: (assigned?.userData?.length ?? 0) > 0,
    partitions: partitionsByName(named, topics),
    member: {
      ...(groupInstanceId === undefined ? {} : { instanceId: groupInstanceId }),
      ...(subscription.rackId === null ? {} : { rackId: subscription.rackId }),
      clientId,
      clientHost,
      rebalanceTimeoutMs,
      topicNames: subscription.topics,
      topicPattern: '',
      classic: { sessionTimeoutMs, protocols },
    },
  };
}

/** Converts partitions by topic name to partitions by topic id, dropping those that do not exist. */
export function partitionsByName(named: NamedPartitions, topics: TopicsView): Partitions {
  const known = new Map<string, Set<number>>();
  for (const { topic: name, partitions } of named) {
    const topic = topics.byName(name);
    const existing = partitions.filter((partition) => partition >= 0 && partition < (topic?.partitionCount ?? 0));
    if (topic === undefined || existing.length === 0) continue;
    addToSet(known, topic.id, existing);
  }
  return known;
}
