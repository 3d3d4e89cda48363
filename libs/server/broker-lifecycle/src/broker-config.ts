import type { ServerConfig } from '@milena/config-schema';
import type { BrokerListener } from '@milena/metadata';
import type { Uuid } from '@milena/model';

/** Identity, listeners and settings of a broker. */
export interface BrokerConfig {
  readonly nodeId: number;
  readonly clusterId: Uuid;
  /** Listeners that the broker registers with the controller: the advertised ones, inter-broker listener last. */
  readonly listeners: readonly BrokerListener[];
  /** `inter.broker.listener.name`: the listener on which brokers call each other over gRPC. It also serves clients. */
  readonly interBrokerListenerName: string;
  readonly rack?: string;
  /** The broker's Kafka configuration, validated and with defaults applied. */
  readonly server: ServerConfig;
  readonly limits: BrokerLimits;
}

/** Broker limits for which Kafka has no configuration key. */
export interface BrokerLimits {
  /** Maximum number of produce requests waiting for replication or an fsync. Further requests are rejected. */
  readonly pendingProduceMax: number;
  /** Maximum number of delayed (long-polling) fetches. Further fetches return at once with the available data. */
  readonly parkedFetchMax: number;
  /** Time after which a controlled shutdown ends if no partition was handed over, whether or not a controller responds. */
  readonly controlledShutdownTimeoutMs: number;
  /** Maximum size of a chunk of a remote segment, the unit of checksums and downloads, unless one batch is larger. */
  readonly remoteChunkBytes: number;
  /** Number of remote segments in a full page of a manifest. */
  readonly remoteSegmentsPerPage: number;
  /** Maximum interval at which a leader lists the objects of a tiered partition, to find those that nothing refers to. */
  readonly remoteSweepIntervalMsMax: number;
  /** Maximum memory for the decompressed records of the schemas topic, which a backup and a restore hold all at once. */
  readonly backupSchemasBytesMax: number;
  /** The size at which a backup segment of a compacted partition ends. An upload and a restore hold one in memory. */
  readonly backupSegmentBytes: number;
}

/** Default limits, suitable for a broker of typical size. */
export const DEFAULT_BROKER_LIMITS: BrokerLimits = {
  pendingProduceMax: 50_000,
  parkedFetchMax: 20_000,
  controlledShutdownTimeoutMs: 5_000,
  remoteChunkBytes: 1024 * 1024,
  remoteSegmentsPerPage: 128,
  remoteSweepIntervalMsMax: 24 * 3_600_000,
  backupSchemasBytesMax: 1024 * 1024 * 1024,
  backupSegmentBytes: 8 * 1024 * 1024,
};
