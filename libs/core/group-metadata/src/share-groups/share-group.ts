import { Map as PersistentMap } from 'immutable';
import type { Uuid } from '@milena/model';
import { NO_PARTITIONS, type Partitions } from '../consumer-groups/partitions';

/** Metadata and subscription of a share group member, as sent in its heartbeats. */
export interface ShareMember {
  readonly rackId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly topicNames: readonly string[];
}

/** The current assignment and epoch of a share group member. */
export interface ShareCurrentAssignment {
  readonly epoch: number;
  /** The previous member epoch, which a member still sends if it missed a heartbeat response. */
  readonly previousEpoch: number;
  readonly assigned: Partitions;
}

/** Partitions by topic id, with the topic name. */
export type NamedPartitions = ReadonlyMap<Uuid, { readonly name: string; readonly partitions: ReadonlySet<number> }>;

/** The partitions for which the share coordinator holds share state. Members are assigned no others. */
export interface StatePartitions {
  /** Partitions whose initialization at the share coordinator is yet to be requested or is in flight. */
  readonly initializing: NamedPartitions;
  readonly initialized: NamedPartitions;
}

/** A share group (KIP-932) replayed from its records, one part per record type. */
export interface ShareGroup {
  /** The group epoch, bumped whenever a new target assignment is needed. */
  readonly epoch: number;
  /** Hash of the subscribed topics' metadata at the start of the group epoch. */
  readonly topicsHash: number;
  /** The group epoch for which the target assignment was last computed. */
  readonly assignmentEpoch: number;
  /** Wall-clock time of the last target assignment, in ms; 0 if the next one may be computed at once. */
  readonly assignedAtMs: number;
  readonly members: PersistentMap<string, ShareMember>;
  readonly positions: PersistentMap<string, ShareCurrentAssignment>;
  readonly targets: PersistentMap<string, Partitions>;
  readonly state: StatePartitions;
}

/** No initializing or initialized share partitions. */
export const NO_STATE: StatePartitions = { initializing: new Map(), initialized: new Map() };

/** The state of a share group before its first record. */
export const NEW_SHARE_GROUP: ShareGroup = {
  epoch: 1,
  topicsHash: 0,
  assignmentEpoch: 1,
  assignedAtMs: 0,
  members: PersistentMap(),
  positions: PersistentMap(),
  targets: PersistentMap(),
  state: NO_STATE,
};

/** The initial, empty assignment of a new share group member. */
export const INITIAL_SHARE_ASSIGNMENT: ShareCurrentAssignment = { epoch: 0, previousEpoch: 0, assigned: NO_PARTITIONS };
