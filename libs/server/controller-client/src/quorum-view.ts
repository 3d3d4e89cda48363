import type { Endpoint, Offset } from '@milena/model';

/** The leader of the metadata log, as far as this node knows. */
export interface LeaderInfo {
  /** Undefined while no leader of `epoch` is known. */
  readonly leaderId: number | undefined;
  readonly epoch: number;
  /** The leader's CONTROLLER listener, when known. */
  readonly endpoint?: Endpoint;
  /**
   * Set by `QuorumView.leader` while this node reaches only controllers that do not have its metadata: says what is
   * wrong and what to do.
   */
  readonly foreignQuorum?: string;
}

/**
 * The relation of a broker in ZooKeeper mode to the quorum that may take over its cluster (KIP-866). The offsets of such
 * a broker's metadata are not those of the quorum's log.
 */
export interface QuorumLink {
  /** Whether the quorum is the controller now. Otherwise a broker is, or no node. */
  isActive(): boolean;
  /** Converts an offset of the broker's metadata into the one to report to the active controller. */
  toController(offset: number): number;
  /** Converts an offset that a controller returned into one that the broker's metadata will reach. */
  fromController(offset: number): number;
}

/** What a node knows about the quorum from its own replica of the metadata log. */
export interface QuorumView {
  /** Set only on a broker in ZooKeeper mode. */
  readonly quorumLink?: QuorumLink;
  leader(): LeaderInfo;
  /** Undefined until this node has learned the high watermark since startup. */
  highWatermark(): Offset | undefined;
}
