import type { SharePartitionKey, ShareState } from './share-state';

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
      readonly value: Omit<ShareState, 'updates' | 'stateEpoch' | 'createdMs'> | undefined;
    }
  /** A record type unknown to this version. */
  | { readonly type: 'Unknown'; readonly keyVersion: number };
