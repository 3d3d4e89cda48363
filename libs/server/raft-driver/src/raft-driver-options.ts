import type { LogConfig } from '@milena/log-store';
import type { Endpoint, Uuid } from '@milena/model';
import type { CallContext, Connector, Platform, ServiceHost } from '@milena/platform';
import type { RaftSettings } from '@milena/raft';
import type { MetadataRetention } from './log/clean-log';

/** A voter from `controller.quorum.voters`. Its directory id is unknown. */
export interface StaticVoter {
  readonly id: number;
  /** The voter's CONTROLLER listener. */
  readonly endpoint: Endpoint;
}

/** Decides which callers may fetch as a voter. Such a fetch counts toward the high watermark, check-quorum and reads. */
export interface VoterAccess {
  allows(caller: CallContext): boolean;
  /** Called when a caller that is not allowed has sent the RPC `method` with a voter's replica key. */
  onDenied(method: string, caller: CallContext): void;
}

export interface RaftDriverOptions {
  readonly platform: Platform;
  readonly nodeId: number;
  /** The `directory.id` of the metadata log directory. */
  readonly directoryId: Uuid;
  readonly clusterId: string;
  /** A `voter` serves the Raft RPCs and may become leader. An `observer` (a broker) only fetches. */
  readonly role: 'voter' | 'observer';
  /** The log directory that contains `__cluster_metadata-0`. It must already be formatted. */
  readonly logDir: string;
  /** Whether the driver locks the log directory. Set it unless a LogDirectory of this process locks the same one. */
  readonly locksLogDir?: boolean;
  /** Makes an observer persist its committed offset as a voter does, for MetadataLogListener.onLocalReplayDone. */
  readonly persistsCommittedOffset?: boolean;
  readonly connector: Connector;
  /** The server for the Raft RPCs, which are registered when the driver is created. Required for a voter. */
  readonly serviceHost: ServiceHost | undefined;
  /** Which callers of `serviceHost` may fetch as a voter; all of them by default, as on a listener without TLS. */
  readonly voterAccess: VoterAccess | undefined;
  /** This node's CONTROLLER listener. Required for a voter. */
  readonly endpoint?: Endpoint;
  /** `controller.quorum.voters`: the voters of a quorum formatted without a voter set (kraft.version 0). */
  readonly staticVoters?: readonly StaticVoter[];
  /** `controller.quorum.bootstrap.servers`: the controllers used to discover the leader. */
  readonly bootstrapServers?: readonly Endpoint[];
  /** Timeouts and limits (`controller.quorum.*`). Omitted ones have Kafka's defaults. */
  readonly settings?: Partial<RaftSettings>;
  /** `controller.quorum.auto.join.enable`: a controller that is not a voter requests to be added as one. */
  readonly autoJoin?: boolean;
  /** Milena version that this node reports to the leader. The simulation sets none, so that a release changes no seed. */
  readonly softwareVersion?: string;
  /** Segment and index sizes; omitted ones have Kafka's defaults. Retention settings in it are ignored. */
  readonly logConfig?: Partial<LogConfig>;
  /**
   * Disk space reserved for the metadata log by a ballast file, which is deleted when the disk fills up. Less is
   * reserved on a very small disk. Default: none.
   */
  readonly reserveBytes?: number;
  /** Largest batch that may be appended, in bytes of record values; 8 MiB by default. Keep it below 64 MiB. */
  readonly batchBytesMax?: number;
  /** Retention of the log and its snapshots. Omitted limits have Kafka's defaults. */
  readonly retention?: Partial<MetadataRetention>;
  /**
   * Called once when the node must stop immediately: a write or sync failed, an invariant broke or a listener threw.
   * The driver then sends no more requests or responses, and pending operations must not be assumed to have completed.
   */
  onFatal(error: unknown): void;
}
