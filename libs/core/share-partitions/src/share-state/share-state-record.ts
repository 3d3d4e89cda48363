import type { SharePartitionKey, ShareState } from './share-state';

/** What `__share_group_state` holds. */
export type ShareStateRecord =
  /** A whole state; without a value the partition is shared no more. */
  | {
      readonly type: 'ShareSnapshot';
      readonly key: SharePartitionKey;
      readonly value: (Omit<ShareState, 'updates'> & { readonly writtenMs: number }) | undefined;
    }
  /** What a state is now; it counts while its snapshot is the latest. */
  | {
      readonly type: 'ShareUpdate';
      readonly key: SharePartitionKey;
      readonly value: Omit<ShareState, 'updates' | 'stateEpoch' | 'createdMs'> | undefined;
    }
  /** A kind of record this version knows nothing of. */
  | { readonly type: 'Unknown'; readonly keyVersion: number };
