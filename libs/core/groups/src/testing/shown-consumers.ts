import type { CoordinatorRecord, Partitions } from '@milena/group-metadata';
import type { ConsumerHeartbeatResponse } from '../consumer-groups/consumer-heartbeat';
import type { ConsumerGroupDescription, DescribedConsumer } from '../consumer-groups/describe-consumer-group';

type ConsumerGroupRecord = Extract<CoordinatorRecord, { readonly type: `ConsumerGroup${string}` }>;

/** Formats partitions as `topic-partition`, recovering topic names from the ids that `topicId` generates. */
export function shownPartitions(partitions: ReadonlyMap<string, { keys(): Iterable<number> }>): string {
  const shown = [...partitions].flatMap(([topicId, ofTopic]) =>
    [...ofTopic.keys()].map((partition) => `${topicId.replace(/A+$/, '')}-${partition}`),
  );
  return shown.sort().join(' ') || 'nothing';
}

/** Formats a heartbeat response as a transcript line. */
export function shownHeartbeat(response: ConsumerHeartbeatResponse): string {
  const { error, memberEpoch, assigned } = response;
  if (error !== 'NONE') return error;
  return assigned === undefined ? `epoch ${memberEpoch}` : `epoch ${memberEpoch}, has ${shownPartitions(assigned)}`;
}

/** Formats a consumer group description as transcript lines. */
export function shownConsumerGroup(group: ConsumerGroupDescription): readonly string[] {
  const { error, state, epoch, assignmentEpoch, assignor, members } = group;
  if (error !== 'NONE') return [error];
  const sorted = [...members].sort((left, right) => (left.memberId < right.memberId ? -1 : 1));
  return [`${state}, epoch ${epoch}, ${assignor} for epoch ${assignmentEpoch}`, ...sorted.map(shownMember)];
}

function shownMember({ memberId, instanceId, classic, epoch, assigned, target }: DescribedConsumer): string {
  const who = [memberId, instanceId, classic && 'classic'].filter((part) => part !== undefined).join(' ');
  const isThere = shownPartitions(assigned) === shownPartitions(target);
  const aim = isThere ? '' : `, is to have ${shownPartitions(target)}`;
  return `  ${who}: epoch ${epoch}, has ${shownPartitions(assigned)}${aim}`;
}

/** Formats a consumer group record as a transcript line. */
export function shownConsumerRecord(record: ConsumerGroupRecord): string {
  const { groupId, type, value } = record;
  const what = 'memberId' in record ? ` ${record.memberId}` : 'pattern' in record ? ` /${record.pattern}/` : '';
  if (value === undefined) return `- ${groupId}:${what} ${type.replace('ConsumerGroup', '')}`;
  return `+ ${groupId}:${what} ${shownValue(record)}`;
}

function shownValue(record: ConsumerGroupRecord): string {
  switch (record.type) {
    case 'ConsumerGroupMetadata':
      return `epoch ${record.value?.epoch}`;
    case 'ConsumerGroupTargetMetadata':
      return `shared for epoch ${record.value?.assignmentEpoch}`;
    case 'ConsumerGroupMember': {
      const { topicNames = [], topicPattern = '' } = record.value ?? {};
      return `reads ${[...topicNames, ...(topicPattern === '' ? [] : [`/${topicPattern}/`])].join(' ')}`;
    }
    case 'ConsumerGroupTargetMember':
      return `is to have ${shownPartitions(record.value ?? (new Map() as Partitions))}`;
    case 'ConsumerGroupCurrentMember': {
      const {
        epoch,
        state,
        assigned = new Map<string, never>(),
        revoking = new Map<string, never>(),
      } = record.value ?? {};
      const letsGo = revoking.size === 0 ? '' : `, lets go ${shownPartitions(revoking)}`;
      return `has ${shownPartitions(assigned)}${letsGo}, epoch ${epoch} ${state}`;
    }
    case 'ConsumerGroupPattern':
      return `means ${record.value?.topics.join(' ') ?? ''}`;
  }
}
