import { Map } from 'immutable';
import type { ConsumerGroupState, MemberState } from '../consumer-groups/consumer-group';
import { NO_TASKS, type HeldTasks, type TaskRole, type Tasks } from './tasks';
import type { KeyValue, Topology } from './topology';

/** State of a group of Kafka Streams. NotReady: topics that the application needs are missing, or have too many or too few partitions. */
export type StreamsGroupState = ConsumerGroupState | 'NotReady';

/** Where an instance of an application answers interactive queries. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** What a member says of itself: one thread of one instance of the application. */
export interface StreamsMember {
  readonly instanceId?: string;
  readonly rackId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly topologyEpoch: number;
  /** The instance; its threads share one folder, so that each task is with one of them at most. */
  readonly processId: string;
  readonly userEndpoint?: Endpoint;
  readonly clientTags: readonly KeyValue[];
}

/** What a member has. */
export interface StreamsPosition {
  /** The epoch the member is in; -2 for a static member that went away for a while. */
  readonly epoch: number;
  /** The one before: a member that missed an answer comes with it. */
  readonly previousEpoch: number;
  readonly state: MemberState;
  readonly assigned: HeldTasks;
  /** What it was told to let go; nobody else is given it before. */
  readonly revoking: HeldTasks;
}

/** The epoch of a group, and what it was begun with. */
export interface StreamsEpoch {
  /** Grows whenever tasks have to be shared anew. */
  readonly epoch: number;
  /** Of the topics that the application needs. */
  readonly topicsHash: number;
  /** The topology whose topics were all there, with the partitions they need; -1 for none. */
  readonly validatedTopologyEpoch: number;
  /** What tasks are shared by, under Kafka's names. */
  readonly assignmentConfigs: readonly KeyValue[];
}

/** A group of Kafka Streams (KIP-1071) as its records tell it, one part per kind of record, and what follows from them. */
export interface StreamsGroup extends StreamsEpoch {
  /** The epoch for which tasks were shared last. */
  readonly assignmentEpoch: number;
  /** Wall clock of that, milliseconds; 0 when the next time need not wait. */
  readonly assignedAtMs: number;
  readonly topology: Topology | undefined;
  readonly members: Map<string, StreamsMember>;
  readonly positions: Map<string, StreamsPosition>;
  /** What each member is to have in the end. */
  readonly targets: Map<string, Tasks>;
  /** Who has a task or still has to let it go, and as what, by `taskKey`. */
  readonly holders: Map<string, Map<string, TaskRole>>;
  /** Member ids by instance id. */
  readonly staticMembers: Map<string, string>;
}

/** A group before its first record. */
export const NEW_STREAMS_GROUP: StreamsGroup = {
  epoch: 1,
  topicsHash: 0,
  validatedTopologyEpoch: -1,
  assignmentConfigs: [],
  assignmentEpoch: 1,
  assignedAtMs: 0,
  topology: undefined,
  members: Map(),
  positions: Map(),
  targets: Map(),
  holders: Map(),
  staticMembers: Map(),
};

/** What a member has before it was ever given anything. */
export const NEW_STREAMS_POSITION: StreamsPosition = {
  epoch: 0,
  previousEpoch: 0,
  state: 'stable',
  assigned: NO_TASKS,
  revoking: NO_TASKS,
};

/** Where `holders` has a task. */
export function taskKey(subtopologyId: string, partition: number): string {
  return `${partition}:${subtopologyId}`;
}

/** State of a group as administrators see it. */
export function streamsStateOf(group: StreamsGroup): StreamsGroupState {
  const { members, epoch, assignmentEpoch, positions, topology, validatedTopologyEpoch } = group;
  if (members.isEmpty()) return 'Empty';
  if (topology?.epoch !== validatedTopologyEpoch) return 'NotReady';
  if (epoch > assignmentEpoch) return 'Assigning';
  for (const memberId of members.keys()) {
    const position = positions.get(memberId);
    if (position?.state !== 'stable' || position.epoch !== assignmentEpoch) return 'Reconciling';
  }
  return 'Stable';
}
