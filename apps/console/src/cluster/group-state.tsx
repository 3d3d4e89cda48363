import { GroupState, GroupType } from '@milena/proto/admin/group';
import type { ReactNode } from 'react';
import { Badge, type Tone } from '../ui/notices';

/** The label and the tone of each state. */
export const GROUP_STATES: ReadonlyMap<GroupState, readonly [string, Tone]> = new Map([
  [GroupState.STABLE, ['Stable', 'success']],
  [GroupState.EMPTY, ['Empty', 'neutral']],
  [GroupState.PREPARING_REBALANCE, ['Preparing rebalance', 'warning']],
  [GroupState.COMPLETING_REBALANCE, ['Completing rebalance', 'warning']],
  [GroupState.ASSIGNING, ['Assigning', 'warning']],
  [GroupState.RECONCILING, ['Reconciling', 'warning']],
  [GroupState.NOT_READY, ['Not ready', 'danger']],
  [GroupState.DEAD, ['Dead', 'danger']],
]);

/** The state of a group, in the colour of its severity. */
export function GroupStateBadge({ state }: { readonly state: GroupState }): ReactNode {
  const [label, tone] = GROUP_STATES.get(state) ?? ['Unknown', 'neutral'];
  return <Badge tone={tone}>{label}</Badge>;
}

/** The type of a group as Kafka names it, such as `classic`. */
export const groupTypeName = (type: GroupType): string => GroupType[type].toLowerCase();
