import { Map } from 'immutable';
import type { Endpoint } from '@milena/model';
import type { ConsumerGroupState, MemberState } from '../consumer-groups/consumer-group';
import { NO_TASKS, type OwnedTasks, type TaskRole, type Tasks } from './tasks';
import type { KeyValue, Topology } from './topology';

/** State of a streams group. NotReady: required topics are missing or have the wrong partition count. */
export type StreamsGroupState = ConsumerGroupState | 'NotReady';

/** Metadata of a streams group member, which is one stream thread of one application instance. */
export interface StreamsMember {
  readonly instanceId?: string;
  readonly rackId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly topologyEpoch: number;
  /** Identifies the application instance. Its threads share a state directory, so at most one may hold a given task. */
  readonly processId: string;
  readonly userEndpoint?: Endpoint;
  readonly clientTags: readonly KeyValue[];
}

/** The current assignment of a streams group member, with its epoch and reconciliation state. */
export interface StreamsCurrentAssignment {
  /** The member epoch; -2 for a static member that has left temporarily. */
  readonly epoch: number;
  /** The previous member epoch, which a member still sends if it missed a heartbeat response. */
  readonly previousEpoch: number;
  readonly state: MemberState;
  readonly assigned: OwnedTasks;
  /** Tasks pending revocation. No other member is assigned them until they are revoked. */
  readonly revoking: OwnedTasks;
}

/** The epoch of a streams group and the inputs with which that epoch started. */
export interface StreamsEpoch {
  /** The group epoch, bumped whenever a new target assignment is needed. */
  readonly epoch: number;
  /** Hash of the metadata of the topics that the topology requires. */
  readonly topicsHash: number;
  /** Epoch of the topology whose topics all exist with the right partition counts; -1 for none. */
  readonly validatedTopologyEpoch: number;
  /** The assignor's configuration, under Kafka's key names. */
  readonly assignmentConfigs: readonly KeyValue[];
}

/** A streams group (KIP-1071) replayed from its records: one part per record type, plus derived indexes. */
export interface StreamsGroup extends StreamsEpoch {
  /** The group epoch for which the target assignment was last computed. */
  readonly assignmentEpoch: number;
  /** Wall-clock time of the last target assignment, in ms; 0 if the next one may be computed at once. */
  readonly assignedAtMs: number;
  readonly topology: Topology | undefined;
  readonly members: Map<string, StreamsMember>;
  readonly positions: Map<string, StreamsCurrentAssignment>;
  /** Target assignment by member id. */
  readonly targets: Map<string, Tasks>;
  /** The members that own each task or have yet to revoke it, with their roles, by `taskKey`. */
  readonly holders: Map<string, Map<string, TaskRole>>;
  /** Member ids by instance id. */
  readonly staticMembers: Map<string, string>;
}

/** The state of a streams group before its first record. */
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

/** The initial, empty assignment of a new streams group member. */
export const INITIAL_STREAMS_ASSIGNMENT: StreamsCurrentAssignment = {
  epoch: 0,
  previousEpoch: 0,
  state: 'stable',
  assigned: NO_TASKS,
  revoking: NO_TASKS,
};

/** Returns the key of a task in `StreamsGroup.holders`. */
export function taskKey(subtopologyId: string, partition: number): string {
  return `${partition}:${subtopologyId}`;
}

/** Returns the state of a streams group as ListGroups and StreamsGroupDescribe report it. */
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
