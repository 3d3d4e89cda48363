import type { NamedPartitions, ShareGroupRecord } from '@milena/group-metadata';
import { unreachable } from '@milena/model';
import { shownPartitions } from './shown-consumers';

/** Formats a share group record as a transcript line. */
export function shownShareRecord({ groupId, change }: ShareGroupRecord): string {
  const { kind, value } = change;
  const what = 'memberId' in change ? ` ${change.memberId}` : '';
  if (value === undefined) return `- ${groupId}:${what} ${kind}`;
  switch (kind) {
    case 'epoch':
      return `+ ${groupId}: epoch ${value.epoch}`;
    case 'assignment epoch':
      return `+ ${groupId}: given out for epoch ${value.assignmentEpoch}`;
    case 'member':
      return `+ ${groupId}:${what} reads ${value.topicNames.join(' ')}`;
    case 'target':
      return `+ ${groupId}:${what} is to have ${shownPartitions(value)}`;
    case 'position':
      return `+ ${groupId}:${what} has ${shownPartitions(value.assigned)}, epoch ${value.epoch}`;
    case 'state':
      return `+ ${groupId}: states of ${shownStates(value.initialized)}, wants ${shownStates(value.initializing)}`;
    default:
      return unreachable(kind);
  }
}

function shownStates(partitions: NamedPartitions): string {
  return shownPartitions(new Map([...partitions].map(([topicId, { partitions: ofTopic }]) => [topicId, ofTopic])));
}
