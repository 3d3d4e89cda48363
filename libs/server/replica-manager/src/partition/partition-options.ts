import type { Offset, TopicPartition, Uuid } from '@milena/model';
import type { MissingRecords, PartitionLog } from '@milena/log-store';
import type { Clock } from '@milena/platform';
import type { BrokerDirectory } from '../log-dirs/broker-directory';
import type { PartitionEvents } from './partition-events';
import type { TopicSettings } from './topic-settings';

/** What a partition is made from. */
export interface PartitionOptions<Partition> {
  readonly nodeId: number;
  readonly topicPartition: TopicPartition;
  readonly topicId: Uuid;
  /** Where its log is. */
  readonly directory: BrokerDirectory;
  readonly log: PartitionLog;
  /** From the high watermark checkpoint; 0 when unknown. */
  readonly highWatermark: Offset;
  /** Set while records are missing that this replica had. */
  readonly missingRecords?: MissingRecords | undefined;
  readonly settings: TopicSettings;
  readonly lagTimeMaxMs: number;
  readonly isEligible: (brokerId: number, brokerEpoch: number) => boolean;
  readonly clock: Clock;
  readonly events: PartitionEvents<Partition>;
}
