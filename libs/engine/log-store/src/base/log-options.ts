import type { DiskQueue } from '@milena/disk-queue';
import type { Offset, TopicPartition, Uuid } from '@milena/model';
import type { Clock, Disk, Logger, Timers } from '@milena/platform';
import type { DiskReads } from './disk-reads';
import type { LogConfig } from './log-config';
import type { RecoveryRules } from './recovery-rules';

export interface PartitionLogOptions {
  readonly disk: Disk;
  /** The queue of `disk`. Its owner starts it after recovery, and before the first append. */
  readonly queue: DiskQueue;
  readonly clock: Clock;
  /** With them, `prepareTruncation` and `prepareMirroring` yield to the event loop even if all their bytes are in memory. */
  readonly timers: Timers | undefined;
  readonly logger: Logger;
  /** Path of the partition directory. It is created if missing. `PartitionLog.renameTo` changes it. */
  dir: string;
  readonly topicPartition: TopicPartition;
  /** The topic id, which is written to partition.metadata if the partition has none. */
  readonly topicId?: Uuid;
  readonly config: LogConfig;
  /** The read queue that the log shares with the others in its log directory. Default: a queue of its own. */
  readonly reads?: DiskReads | undefined;
  /** All records below this offset are known to be durable (from recovery-point-offset-checkpoint). 0 if unknown. */
  readonly recoveryPoint: Offset;
  /** Whether the owner checkpoints the recovery point and reports that with `recoveryPointCheckpointed` (see UnsyncedMarker). */
  readonly isCheckpointed?: boolean;
  /**
   * From log-start-offset-checkpoint. The log starts at this offset or at its first segment, whichever is higher. A
   * tiered log stores its start itself (`LogStartMarker`).
   */
  readonly logStartOffset?: Offset;
  /** From cleaner-offset-checkpoint: the log is compacted and durable below this offset. 0 if unknown. */
  readonly firstDirtyOffset?: Offset;
  /**
   * Whether the last shutdown was clean. If not, the segments from the recovery point on are scanned for torn or
   * corrupt batches.
   */
  readonly cleanShutdown: boolean;
  /** Additional checks that the owner of the log applies to each batch during recovery. */
  readonly recoveryRules: RecoveryRules | undefined;
  /** Called when a truncation lowers the recovery point, so that the owner can update the checkpoint soon. */
  readonly onRecoveryPointLowered: () => void;
}
