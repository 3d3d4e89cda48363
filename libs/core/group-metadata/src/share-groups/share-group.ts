import { Map as PersistentMap } from 'immutable';
import type { Uuid } from '@milena/model';
import { NO_PARTITIONS, type Partitions } from '../consumer-groups/partitions';

/** What a member of a share group says of itself. */
export interface ShareMember {
  readonly rackId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly topicNames: readonly string[];
}

/** What a member reads. */
export interface SharePosition {
  readonly epoch: number;
  /** The one before: a member that missed an answer comes with it. */
  readonly previousEpoch: number;
  readonly assigned: Partitions;
}

/** Partitions by topic, with the topic's name. */
export type NamedPartitions = ReadonlyMap<Uuid, { readonly name: string; readonly partitions: ReadonlySet<number> }>;

/** Of which partitions the share coordinator keeps what becomes of their records: members read no others. */
export interface StatePartitions {
  /** It is to be asked, or has been asked and has not answered. */
  readonly initializing: NamedPartitions;
  readonly initialized: NamedPartitions;
}

/** A share group (KIP-932) as its records tell it, one part per kind of record. */
export interface ShareGroup {
  /** Grows whenever partitions have to be given out anew. */
  readonly epoch: number;
  /** Of the topics that members read, when the epoch began. */
  readonly topicsHash: number;
  /** The epoch for which partitions were given out last. */
  readonly assignmentEpoch: number;
  /** Wall clock of that, milliseconds; 0 when the next time need not wait. */
  readonly assignedAtMs: number;
  readonly members: PersistentMap<string, ShareMember>;
  readonly positions: PersistentMap<string, SharePosition>;
  readonly targets: PersistentMap<string, Partitions>;
  readonly state: StatePartitions;
}

/** No partitions with a state. */
export const NO_STATE: StatePartitions = { initializing: new Map(), initialized: new Map() };

/** A group before its first record. */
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

/** What a member has before it was ever given anything. */
export const NEW_SHARE_POSITION: SharePosition = { epoch: 0, previousEpoch: 0, assigned: NO_PARTITIONS };
