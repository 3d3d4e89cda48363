import { consumerGroupCurrentMemberValue, consumerGroupMemberValue } from '@milena/kafka-protocol';
import type { Uuid } from '@milena/model';
import type { ConsumerMember, MemberPosition, MemberState } from '../consumer-groups/consumer-group';
import type { HeldPartitions, Partitions } from '../consumer-groups/partitions';

/** Kafka's numbers of the states of members, in order. */
const STATES: readonly MemberState[] = ['stable', 'unrevoked', 'unreleased'];
const UNKNOWN_STATE = 127;

interface WireTopic {
  readonly topicId: Uuid;
  readonly partitions: readonly number[];
}
type WireHeld = WireTopic & { readonly assignmentEpochs: readonly number[] | null };

/** What a member says of itself, in Kafka's bytes. */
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

/** Reads it. Nothing of the bytes is kept. */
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

/** What a member has, in Kafka's bytes. */
export function encodePosition({ epoch, previousEpoch, state, assigned, revoking }: MemberPosition): Buffer {
  return consumerGroupCurrentMemberValue.encode(0, {
    memberEpoch: epoch,
    previousMemberEpoch: previousEpoch,
    state: state === 'unknown' ? UNKNOWN_STATE : STATES.indexOf(state),
    assignedPartitions: encodeHeld(assigned),
    partitionsPendingRevocation: encodeHeld(revoking),
  });
}

/** Reads it. Before 4.3 Kafka did not say when a partition was given: the member's epoch is the latest it can have been. */
export function decodePosition(bytes: Buffer): MemberPosition {
  const value = consumerGroupCurrentMemberValue.decode(bytes);
  const decoded = (topics: readonly WireHeld[]): HeldPartitions =>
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

/** Partitions by topic as messages list them, in order. */
export function encodePartitions(partitions: Partitions): readonly WireTopic[] {
  return [...partitions].map(([topicId, ofTopic]) => ({
    topicId,
    partitions: [...ofTopic].sort((left, right) => left - right),
  }));
}

/** Reads them. */
export function decodePartitions(topics: readonly WireTopic[]): Partitions {
  return new Map(topics.map(({ topicId, partitions }) => [topicId, new Set(partitions)]));
}

function encodeHeld(held: HeldPartitions): readonly WireHeld[] {
  return [...held].map(([topicId, ofTopic]) => {
    const entries = [...ofTopic].sort(([left], [right]) => left - right);
    return {
      topicId,
      partitions: entries.map(([partition]) => partition),
      assignmentEpochs: entries.map(([, epoch]) => epoch),
    };
  });
}
