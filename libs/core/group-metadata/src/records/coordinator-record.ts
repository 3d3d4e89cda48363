import type { Int64, ProducerIdentity, TransactionEnd } from '@milena/model';
import type { ConsumerGroupRecord } from './consumer-group-record';
import type { ShareGroupRecord } from './share-group-record';
import type { StreamsGroupRecord } from './streams-group-record';

/** A group's committed offset for one partition. */
export interface CommittedOffset {
  /** The next offset to be read. */
  readonly offset: Int64;
  /** Leader epoch of the last consumed record; NO_EPOCH if the client did not send it. */
  readonly leaderEpoch: number;
  readonly metadata: string;
  /** The coordinator's wall-clock time at the commit, in ms. */
  readonly commitTimestamp: number;
  /** Wall-clock expiry time that overrides the configured retention. Set only if the client requested one. */
  readonly expireTimestamp?: number;
  /** Set only for a mirror partition that has followed a truncation: the last one that the coordinator knew of. */
  readonly truncationEpoch?: number;
}

/** The persisted state of a classic group member. */
export interface PersistedMember {
  readonly memberId: string;
  readonly groupInstanceId?: string;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  /** The member's metadata for the selected protocol. */
  readonly subscription: Buffer;
  readonly assignment: Buffer;
}

/** The persisted state of a classic group: the last generation that completed its assignment, or an empty one. */
export interface PersistedGroup {
  /** Empty when the group never had members. */
  readonly protocolType: string;
  readonly generation: number;
  readonly protocol?: string;
  readonly leader?: string;
  /** Wall-clock time of the last state change, in ms; -1 if unknown (records before version 2). */
  readonly stateTimestamp: number;
  readonly members: readonly PersistedMember[];
}

/** A record of `__consumer_offsets`. An undefined value is a tombstone. */
export type CoordinatorRecord =
  | {
      readonly type: 'OffsetCommit';
      readonly groupId: string;
      readonly topic: string;
      readonly partition: number;
      readonly value: CommittedOffset | undefined;
      /** The producer of a transactional commit. The offset takes effect when its transaction commits. */
      readonly transaction?: ProducerIdentity;
    }
  | TransactionEnd
  | { readonly type: 'GroupMetadata'; readonly groupId: string; readonly value: PersistedGroup | undefined }
  | ConsumerGroupRecord
  | ShareGroupRecord
  | StreamsGroupRecord
  /** A record type unknown to this version. It stays in the log and is ignored on replay. */
  | { readonly type: 'Unknown'; readonly keyVersion: number };
