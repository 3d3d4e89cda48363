import { stateOf, streamsStateOf, type GroupsImage } from '@milena/group-metadata';
import type { ClassicGroup } from './classic-groups/classic-group';
import { CONSUMER_PROTOCOL_TYPE } from './classic-groups/subscribed-topics';
import type { ListedGroup, ListGroupsRequest } from './group-views';
import { shareGroupState } from './share-groups/describe-share-group';

/** Lists a coordinator's groups that match the filters, including groups that only have committed offsets. */
export function listGroups(
  groups: Iterable<ClassicGroup>,
  image: GroupsImage,
  { states, types }: ListGroupsRequest,
): readonly ListedGroup[] {
  const listed = new Map<string, ListedGroup>();
  for (const { groupId, protocolType = '', state, members } of groups) {
    listed.set(groupId, { groupId, protocolType, state, type: 'classic', memberCount: members.size });
  }
  for (const [groupId, { consumer, share, streams }] of image.entries()) {
    if (consumer !== undefined) {
      listed.set(groupId, {
        groupId,
        protocolType: CONSUMER_PROTOCOL_TYPE,
        state: stateOf(consumer),
        type: 'consumer',
        memberCount: consumer.members.size,
      });
    } else if (share !== undefined) {
      listed.set(groupId, {
        groupId,
        protocolType: 'share',
        state: shareGroupState(share),
        type: 'share',
        memberCount: share.members.size,
      });
    } else if (streams !== undefined) {
      listed.set(groupId, {
        groupId,
        protocolType: 'streams',
        state: streamsStateOf(streams),
        type: 'streams',
        memberCount: streams.members.size,
      });
    } else if (!listed.has(groupId)) {
      listed.set(groupId, { groupId, protocolType: '', state: 'Empty', type: 'classic', memberCount: 0 });
    }
  }
  const hasState = filterOf(states);
  const hasType = filterOf(types);
  return [...listed.values()]
    .filter(({ state, type }) => hasState(state) && hasType(type))
    .sort((left, right) => (left.groupId < right.groupId ? -1 : 1));
}

/** Builds a case-insensitive filter. An empty list matches everything. */
function filterOf(names: readonly string[]): (name: string) => boolean {
  const wanted = new Set(names.map((name) => name.toLowerCase()));
  return (name) => wanted.size === 0 || wanted.has(name.toLowerCase());
}
