import type { Uuid } from '@milena/model';

/** The metadata of an existing topic that the group coordinator needs. */
export interface KnownTopic {
  readonly id: Uuid;
  readonly name: string;
  readonly partitionCount: number;
}

/** An immutable snapshot of the cluster's topics, so that incremental lookups see consistent metadata. */
export interface TopicsView {
  /** The metadata version. Views with the same version are equal. */
  readonly version: number;
  /** The last version in which a topic was created or an ACL changed, as far as that is known; never later than `version`. */
  readonly lastChangeVersion: number;
  byName(name: string): KnownTopic | undefined;
  byId(id: Uuid): KnownTopic | undefined;
  names(): Iterable<string>;
  /** Returns what to store as `CommittedOffset.truncationEpoch` for a partition. */
  truncationEpoch(topic: string, partition: number): number | undefined;
}
