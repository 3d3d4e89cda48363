import type { LeaderState } from '@milena/replication';

/** This broker's role for a partition of which it has a replica. */
export type PartitionRole =
  | { readonly kind: 'leader'; readonly state: LeaderState }
  | { readonly kind: 'follower' }
  /**
   * Elected leader, but records are missing from the log. No reads or writes are served until another replica leads.
   */
  | { readonly kind: 'incomplete' }
  /** Elected leader of a tiered partition, but the log needs the state at the remote end first. Nothing is served. */
  | { readonly kind: 'restarting' }
  /** The log has failed. No reads or writes are served. */
  | { readonly kind: 'offline' };
