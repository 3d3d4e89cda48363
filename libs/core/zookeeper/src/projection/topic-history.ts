import type { LogChange } from '../tree/log-change';

/** Last modification and data version of a znode. */
export interface Versioned {
  readonly modified: LogChange;
  readonly version: number;
}

/**
 * The change history of a topic, which its znode Stats need and the image lacks. Costs two references per partition.
 */
export interface TopicHistory {
  readonly created: LogChange;
  /** Version of /brokers/topics/T, the replica assignment. */
  assignment: Versioned;
  /** Version of /config/topics/T. */
  config: Versioned;
  /** zxid that last added partitions. */
  partitionsAdded: number;
  /** The change that created each partition. `partitionModified` has the last change of each partition's state. */
  readonly partitionCreated: LogChange[];
  readonly partitionModified: LogChange[];
}

export function newTopicHistory(change: LogChange): TopicHistory {
  const unchanged: Versioned = { modified: change, version: 0 };
  return {
    created: change,
    assignment: unchanged,
    config: unchanged,
    partitionsAdded: change.zxid,
    partitionCreated: [],
    partitionModified: [],
  };
}

/** Increments the version. Several changes within one batch count once, like one setData. */
export function changed({ modified, version }: Versioned, change: LogChange): Versioned {
  return modified === change ? { modified, version } : { modified: change, version: version + 1 };
}
