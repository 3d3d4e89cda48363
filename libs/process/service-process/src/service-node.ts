import type { Connector, Platform } from '@milena/platform';
import type { RaftDriver } from '@milena/raft-driver';

/** The parts of a node that all roles in one process share: one clock and disk, one copy of the metadata log. */
export interface ServiceNode {
  readonly platform: Platform;
  readonly connector: Connector;
  /** The creator of the node starts and stops this log, unless it passes the node on together with its services. */
  readonly metadataLog: RaftDriver;
  /**
   * Resolves to the cluster id: immediately if the directory is formatted, otherwise once the quorum has reported it.
   */
  clusterId(): Promise<string>;
}
