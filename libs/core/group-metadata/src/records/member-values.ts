import { consumerGroupCurrentMemberValue, consumerGroupMemberValue } from '@milena/kafka-protocol';
import type { Uuid } from '@milena/model';
import type { ConsumerMember, CurrentAssignment, MemberState } from '../consumer-groups/consumer-group';
import type { OwnedPartitions, Partitions } from '../consumer-groups/partitions';

/** Member states, indexed by Kafka's numeric codes. */
const STATES: readonly MemberState[] = ['stable', 'unrevoked', 'unreleased'];
const UNKNOWN_STATE = 127;

interface WireTopic {
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
}
type WireHeld = WireTopic & { readonly assignmentEpochs: readonly number[] | null };

/** Serializes a member's metadata as Kafka's ConsumerGroupMemberMetadataValue. */
export function encodeMember(member: ConsumerMember): Buffer {
  const { instanceId, rackId, topicNames, topicPattern, serverAssignor, classic, ...others } = member;
  return consumerGroupMemberValue.encode(0, {
    ...others,
    instanceId: instanceId ?? null,
    rackId: rackId ?? null,
    subscribedTopicNames: topicNames,
    subscribedTopicRegex: topicPattern,
    serverAssignor: serverAssignor ?? null,
    classicMemberMetadata:
      classic === undefined
        ? null
        : { sessionTimeoutMs: classic.sessionTimeoutMs, supportedProtocols: classic.protocols },
  });
}

/** Deserializes a ConsumerGroupMemberMetadataValue. The result does not reference the input buffer. */
export function decodeMember(bytes: Buffer): ConsumerMember {
  const value = consumerGroupMemberValue.decode(bytes);
  const { instanceId, rackId, serverAssignor, classicMemberMetadata: classic } = value;
  const protocols = classic?.supportedProtocols.map(({ name, metadata }) => ({
    name,
    metadata: Buffer.from(metadata),
  }));
  return {
    ...(instanceId === null ? {} : { instanceId }),
    ...(rackId === null ? {} : { rackId }),
    clientId: value.clientId,
    clientHost: value.clientHost,
    rebalanceTimeoutMs: value.rebalanceTimeoutMs,
    topicNames: value.subscribedTopicNames,
    topicPattern: value.subscribedTopicRegex ?? '',
    ...(serverAssignor === null ? {} : { serverAssignor }),
    ...(classic === null
      ? {}
      : { classic: { sessionTimeoutMs: classic.sessionTimeoutMs, protocols: protocols ?? [] } }),
  };
}

/** Serializes a member's current assignment as Kafka's ConsumerGroupCurrentMemberAssignmentValue. */
export function encodeCurrentAssignment({
  epoch,
  previousEpoch,
  state,
  assigned,
  revoking,
}: CurrentAssignment): Buffer {
  return consumerGroupCurrentMemberValue.encode(0, {
    memberEpoch: epoch,
    previousMemberEpoch: previousEpoch,
    state: state === 'unknown' ? UNKNOWN_STATE : STATES.indexOf(state),
    assignedPartitions: encodeHeld(assigned),
    partitionsPendingRevocation: encodeHeld(revoking),
  });
}

/**
 * Deserializes a member's current assignment. Kafka before 4.3 did not store assignment epochs; the member epoch, their
 * upper bound, is used instead.
 */
export function decodeCurrentAssignment(bytes: Buffer): CurrentAssignment {
  const value = consumerGroupCurrentMemberValue.decode(bytes);
  const decoded = (topics: readonly WireHeld[]): OwnedPartitions =>
    new Map(
      topics.map(({ topicId, partitions, assignmentEpochs }) => [
        topicId,
        new Map(
          partitions.map((partition, index) => [
            partition,
            assignmentEpochs?.[index] ?? Math.max(value.memberEpoch, 0),
          ]),
        ),
      ]),
    );
  return {
    epoch: value.memberEpoch,
    previousEpoch: value.previousMemberEpoch,
    state: STATES[value.state] ?? 'unknown',
    assigned: decoded(value.assignedPartitions),
    revoking: decoded(value.partitionsPendingRevocation),
  };
}

/** Converts partitions to the per-topic lists of the wire format, with partitions sorted. */
export function encodePartitions(partitions: Partitions): readonly WireTopic[] {
  return [...partitions].map(([topicId, ofTopic]) => ({
    topicId,
    partitions: [...ofTopic].sort((left, right) => left - right),
  }));
}

/** Converts the per-topic lists of the wire format to `Partitions`. */
export function decodePartitions(topics: readonly WireTopic[]): Partitions {
  return new Map(topics.map(({ topicId, partitions }) => [topicId, new Set(partitions)]));
}

function encodeHeld(held: OwnedPartitions): readonly WireHeld[] {
  return [...held].map(([topicId, ofTopic]) => {
    const entries = [...ofTopic].sort(([left], [right]) => left - right);
    return {
      topicId,
      partitions: entries.map(([partition]) => partition),
      assignmentEpochs: entries.map(([, epoch]) => epoch),
    };
  });
}
