import type { LeaderState } from '@milena/replication';

/** What this broker is to a partition it has a replica of. */
export type PartitionRole =
  | { readonly kind: 'leader'; readonly state: LeaderState }
  | { readonly kind: 'follower' }
  /** Elected to lead while records are missing from its log: nothing can be read or written until another replica leads. */
  | { readonly kind: 'incomplete' }
  /** The log failed: nothing can be read or written. */
  | { readonly kind: 'offline' };
