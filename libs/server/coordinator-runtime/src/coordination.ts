import type { LogEntry } from '@milena/coordinator';
import type { Platform } from '@milena/platform';
import type { Partition } from '@milena/replica-manager';
import type { LogPosition } from './log-position';

/** A coordinator at work on a partition that this broker leads. */
export interface Coordinator<Image> {
  /** What can no longer be lost. */
  readonly committed: Image;
  /** Up to where that is the log; undefined as long as nothing was committed here. */
  readonly committedUpTo: LogPosition | undefined;
  /** Begins to lead. */
  start(leaderEpoch: number): void;
  /** Goes on leading, in a higher epoch: whoever waits notices nothing. */
  continueIn(leaderEpoch: number): void;
  /** The high watermark moved. */
  highWatermarkMoved(): void;
  /** Ends: whoever waits is told to look for the next coordinator. */
  close(): void;
}

/** What is coordinated on the partitions of a topic: how their records make a state, and who works with it. */
export interface Coordination<Image extends { readonly size: number }, Active extends Coordinator<Image>> {
  readonly platform: Platform;
  readonly topic: string;
  /** `groups`, `transactional ids`; for logs. */
  readonly what: string;
  readonly emptyImage: Image;
  replay(image: Image, entries: readonly LogEntry[]): Image;
  /** Makes the coordinator of a partition; the image holds everything that was committed before this broker's epoch. */
  createCoordinator(partition: Partition, image: Image): Active;
}
