import { GroupState, GroupType } from '@milena/proto/admin/group';

const STATES: ReadonlyMap<string, GroupState> = new Map([
  ['Empty', GroupState.EMPTY],
  ['PreparingRebalance', GroupState.PREPARING_REBALANCE],
  ['CompletingRebalance', GroupState.COMPLETING_REBALANCE],
  ['Stable', GroupState.STABLE],
  ['Dead', GroupState.DEAD],
  ['Assigning', GroupState.ASSIGNING],
  ['Reconciling', GroupState.RECONCILING],
  ['NotReady', GroupState.NOT_READY],
]);
const TYPES: ReadonlyMap<string | undefined, GroupType> = new Map([
  ['classic', GroupType.CLASSIC],
  ['consumer', GroupType.CONSUMER],
  ['share', GroupType.SHARE],
  ['streams', GroupType.STREAMS],
]);
const NAMES: ReadonlyMap<GroupState, string> = new Map([...STATES].map(([name, state]) => [state, name]));

/** Converts Kafka's name of a group state to the admin API enum; UNSPECIFIED for an unknown name. */
export function groupStateMessage(name: string): GroupState {
  return STATES.get(name) ?? GroupState.UNSPECIFIED;
}

/** Returns Kafka's name of a group state; undefined for UNSPECIFIED and for unknown values. */
export function groupStateName(state: GroupState): string | undefined {
  return NAMES.get(state);
}

/** Converts Kafka's name of a group type, such as `classic`, to the admin API enum; UNSPECIFIED for an unknown name. */
export function groupTypeMessage(name: string | undefined): GroupType {
  return TYPES.get(name) ?? GroupType.UNSPECIFIED;
}
