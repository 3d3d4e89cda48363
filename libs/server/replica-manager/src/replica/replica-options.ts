import type { MachineLookup, Offset, Uuid } from '@milena/model';
import type { MissingRecords, PartitionLog, RemoteReader } from '@milena/log-store';
import type { Clock, Logger, Meter, Timers } from '@milena/platform';
import type { BrokerDirectory } from '../log-dirs/broker-directory';
import type { NewProducersOptions } from './new-producers';
import type { TopicSettings } from './topic-settings';

/** Dependencies and initial state of a `LocalReplica`. */
export interface ReplicaOptions extends NewProducersOptions {
  readonly topicId: Uuid;
  /** The log directory that holds the partition's log. */
  readonly directory: BrokerDirectory;
  readonly log: PartitionLog;
  /** Initial high watermark, from the checkpoint file. The log start offset if there is no checkpoint. */
  readonly highWatermark: Offset;
  /** Set if records that this replica used to have are missing from its log. */
  readonly missingRecords?: MissingRecords | undefined;
  readonly settings: TopicSettings;
  readonly lagTimeMaxMs: number;
  readonly isEligible: (brokerId: number, brokerEpoch: number) => boolean;
  readonly machineOf: MachineLookup;
  /** Whether the controller may fence this broker before its session expires. */
  readonly allowsFastFencing: () => boolean;
  /** Undefined on a broker without tiered storage. */
  readonly remoteReader: RemoteReader | undefined;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly meter: Meter;
  readonly logger: Logger;
}
