import type { SharePartitionKey, ShareState } from './share-state';

/** The value of a ShareUpdate record. Milena writes all batches of the state, and Kafka only the changed ones. */
export type ShareUpdate = Omit<ShareState, 'updates' | 'stateEpoch' | 'createdMs'>;

/** A record of `__share_group_state`. */
export type ShareStateRecord =
  /** The complete state of a share partition. An undefined value is a tombstone. */
  | {
      readonly type: 'ShareSnapshot';
      readonly key: SharePartitionKey;
      readonly value: (Omit<ShareState, 'updates'> & { readonly writtenMs: number }) | undefined;
    }
  /** An update of the state, valid only while its snapshot epoch is the latest. */
  | {
      readonly type: 'ShareUpdate';
      readonly key: SharePartitionKey;
      readonly value: ShareUpdate | undefined;
    }
  /** A record type unknown to this version. */
  | { readonly type: 'Unknown'; readonly keyVersion: number };
