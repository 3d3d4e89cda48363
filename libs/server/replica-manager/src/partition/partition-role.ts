import type { LeaderState } from '@milena/replication';

/** This broker's role for a partition of which it has a replica. */
export type PartitionRole =
  | { readonly kind: 'leader'; readonly state: LeaderState }
  | { readonly kind: 'follower' }
  /**
   * Elected leader, but records are missing from the log. No reads or writes are served until another replica leads.
   */
  | { readonly kind: 'incomplete' }
  /** The log has failed. No reads or writes are served. */
  | { readonly kind: 'offline' };
