import type { LazyBytes } from '@milena/bytes';
import type { RemoteMiss } from '@milena/log-store';
import type { ErrorName, Offset, TopicPartition, Uuid } from '@milena/model';
import type { CurrentLeader } from '@milena/replication';
import type { Isolation } from '../replica/isolation';

/** One partition of a consumer's fetch request. */
export interface FetchEntry {
  readonly topicPartition: TopicPartition;
  readonly topicId?: Uuid;
  readonly fetchOffset: Offset;
  /** The leader epoch known to the client. NO_EPOCH skips the check. */
  readonly currentLeaderEpoch: number;
  /** Epoch of the record before `fetchOffset`; NO_EPOCH skips the check for divergence (KIP-595). */
  readonly lastFetchedEpoch: number;
  /** Maximum bytes from this partition. The first batch of a response is returned even if it is larger. */
  readonly maxBytes: number;
}

/** Where a consumer is: its `client.rack`, which may be empty, and the listener to which it is connected. */
export interface ConsumerLocation {
  readonly rack: string;
  readonly listenerName: string;
}

/** A consumer's fetch request, independent of the protocol version. */
export interface FetchRequest {
  /** Maximum time to wait for `minBytes`. */
  readonly maxWaitMs: number;
  readonly minBytes: number;
  /** Maximum bytes in the response. The first batch is returned even if it is larger. */
  readonly maxBytes: number;
  readonly isolation: Isolation;
  readonly entries: readonly FetchEntry[];
  /** Set if the consumer's Fetch version allows it to read from a follower (KIP-392). */
  readonly location?: ConsumerLocation | undefined;
  /** Whether the sender has the debugging replica id, as Kafka's replica verification tool does. Any follower serves it. */
  readonly isDebugging?: boolean;
  /** Called when the long poll of a delayed fetch ends, before the records are read. */
  readonly onResumed: (() => void) | undefined;
}

/** An aborted transaction, whose records a `read_committed` consumer must skip. */
export interface AbortedTransactionRange {
  readonly producerId: number;
  readonly firstOffset: number;
}

/** The fetch result for one partition. Results have the same order as the request's entries. */
export interface FetchOutcome {
  readonly topicPartition: TopicPartition;
  readonly topicId?: Uuid | undefined;
  readonly error: ErrorName;
  /** The partition's high watermark. On error it is -1, as are `lastStableOffset` and `logStartOffset`. */
  readonly highWatermark: number;
  readonly lastStableOffset: number;
  readonly logStartOffset: number;
  /** `Partition.catchUpOffset`: while it is set, acknowledged records may lie beyond `highWatermark`, up to here. */
  readonly catchUpOffset?: number | undefined;
  /**
   * Set if the client's position diverges from this log: the largest epoch up to `lastFetchedEpoch` and its end offset.
   */
  readonly divergingEpoch?: { readonly epoch: number; readonly endOffset: number };
  readonly abortedTransactions: readonly AbortedTransactionRange[];
  /** Complete batches; the first may start before `fetchOffset`. Large results are read from the log only when sent. */
  readonly records: Buffer | LazyBytes;
  readonly currentLeader?: CurrentLeader;
  /** The follower that the consumer should fetch from instead (KIP-392). `records` is then empty. */
  readonly preferredReadReplica?: number;
  /** Set if `records` is empty because the records have not arrived from the object store, or their download failed. */
  readonly remoteMiss?: RemoteMiss;
}
