import type { MirrorPartition, PartitionState } from '@milena/metadata';
import type { ErrorName, Offset } from '@milena/model';

/** What can change the role of a replica. */
export type ReplicaEvent =
  /** The metadata log has a new state of the partition, of which this broker is a replica. */
  | {
      readonly kind: 'partition-changed';
      readonly partition: PartitionState;
      readonly mirror: MirrorPartition | undefined;
    }
  /** The remote log or the topic's config has changed, in metadata in which the partition has `leaderEpoch`. */
  | { readonly kind: 'topic-changed'; readonly leaderEpoch: number }
  /** The log of a `restarting` replica continues the remote log. `markers` end the transactions whose markers it has lost. */
  | { readonly kind: 'recovered'; readonly markers: readonly Buffer[] }
  /** The pending disk operation has ended. Unless it was rejected or must first read, `log-failed` precedes a failure. */
  | { readonly kind: 'operation-ended'; readonly isOk: boolean }
  /** A write or an fsync has failed, for another reason than a full disk. */
  | { readonly kind: 'log-failed'; readonly error: unknown }
  | { readonly kind: 'directory-failed' }
  /** The replica is removed, or the broker stops. Waiting requests get `error`. */
  | { readonly kind: 'closed'; readonly error: ErrorName };

/** What the role of a replica depends on, besides the partition's metadata: its topic's config, and its log. */
export interface ReplicaFacts {
  /** `unclean.leader.election.enable`. */
  readonly allowsUncleanElection: boolean;
  /** The first leader epoch that is not mirrored: ALL_EPOCHS_MIRRORED in a read-only mirror, undefined in no mirror. */
  readonly topicFirstLocalEpoch: number | undefined;
  /** The `topicFirstLocalEpoch` that the log has stored. */
  readonly logFirstLocalEpoch: number | undefined;
  readonly logEndOffset: Offset;
  readonly highWatermark: Offset;
  /** Whether records that this replica used to have are missing from its log. */
  readonly hasMissingRecords: boolean;
  /** Whether the log is marked as tiered, so that its first records may be remote. */
  readonly isTiered: boolean;
  /** How the log relates to the committed remote log (decision 86); undefined if the partition has none. */
  readonly remoteLog:
    | {
        readonly endOffset: Offset;
        /** Whether the log reaches the remote end, and has not diverged below it. */
        readonly isContinued: boolean;
        /** Whether the log has an open transaction that began in the remote log, and so has lost its marker. */
        readonly hasLostMarkers: boolean;
      }
    | undefined;
}

/** A change of the log that a role needs. Its result comes back as the event `operation-ended`. */
export type DiskOperation =
  | { readonly kind: 'mark-mirrored'; readonly firstLocalEpoch: number }
  /** Removes the marker of missing records, which are then lost. */
  | { readonly kind: 'drop-missing-records' }
  | { readonly kind: 'truncate'; readonly offset: Offset }
  /** Empties the log, and restarts it at `offset`. */
  | { readonly kind: 'restart-log'; readonly offset: Offset }
  /** Adopts the start of the remote log, and as a follower raises the high watermark to its end. */
  | { readonly kind: 'apply-remote-log' }
  /** Records that the current leader epoch begins at the log end offset. */
  | { readonly kind: 'assign-epoch' }
  | { readonly kind: 'append-markers'; readonly markers: readonly Buffer[] };

/** What the owner of a replica must do for a transition. `run` is the last effect of its transition. */
export type ReplicaEffect =
  /** Passes the state's partition to the parts that track leaders and producers. */
  | { readonly kind: 'adopt-metadata'; readonly isNewEpoch: boolean }
  /** Fails the produce requests that wait on this broker with `error`, and forgets what the last leader has reported. */
  | { readonly kind: 'end-leadership'; readonly error: ErrorName }
  /** Creates the `LeaderState` of the current leader epoch. */
  | { readonly kind: 'begin-leadership' }
  /** Passes a new ISR or assignment to the `LeaderState`. */
  | { readonly kind: 'update-leader' }
  /** Starts to download what the log needs of the remote log. It ends with the event `recovered`. */
  | { readonly kind: 'recover-from-remote-log' }
  /** Notifies waiting requests and the other parts of the broker of the role and the leader epoch. */
  | { readonly kind: 'announce-role' }
  /** Aborts the transactions that were open when a mirror became writable. A failure is retried by other means. */
  | { readonly kind: 'abort-mirrored-transactions' }
  /** Stops the fsyncs and the tiering of this replica. */
  | { readonly kind: 'stop-work' }
  /** Takes the whole log directory offline, which makes the controller elect other leaders. */
  | { readonly kind: 'fail-directory'; readonly error: unknown }
  | { readonly kind: 'run'; readonly operation: DiskOperation };
