import type { GroupImage } from '@milena/group-metadata';
import { consumerMembership } from '../consumer-groups/offset-checks';
import { streamsMembership } from '../streams-groups/offset-checks';
import type { TopicsView } from '../topics-view';
import type { GroupMembership } from './validate-offset-commit';

/** The members of a consumer group or of a streams group; undefined for any other group. Only `assignmentEpoch` needs `topics`. */
export function groupMembership(group: GroupImage | undefined, topics?: TopicsView): GroupMembership | undefined {
  if (group?.consumer !== undefined) return consumerMembership(group.consumer, topics);
  return group?.streams === undefined ? undefined : streamsMembership(group.streams);
}
