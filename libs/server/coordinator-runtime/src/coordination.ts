import type { LogEntry } from '@milena/model';
import type { Platform } from '@milena/platform';
import type { Partition } from '@milena/replica-manager';
import type { LogPosition } from './log-position';

/** The active coordinator of an internal topic partition that this broker leads. */
export interface Coordinator<Image> {
  /** The state built from committed records only. */
  readonly committed: Image;
  /** The log position that `committed` reflects; undefined until this coordinator has committed a write. */
  readonly committedUpTo: LogPosition | undefined;
  /** Starts coordinating in the given leader epoch. */
  start(leaderEpoch: number): void;
  /** Continues in the next leader epoch without affecting pending requests. */
  continueIn(leaderEpoch: number): void;
  /** Notifies the coordinator that the partition's high watermark has advanced. */
  highWatermarkMoved(): void;
  /** Stops the coordinator and fails pending requests with NOT_COORDINATOR. */
  close(): void;
}

/**
 * Defines a kind of coordinator: its internal topic, how records are replayed into an image, and how a coordinator is
 * created.
 */
export interface Coordination<Image extends { readonly size: number }, Active extends Coordinator<Image>> {
  readonly platform: Platform;
  readonly topic: string;
  /** What is coordinated, such as `groups` or `transactional ids`, for logs. */
  readonly what: string;
  readonly emptyImage: Image;
  replay(image: Image, entries: readonly LogEntry[]): Image;
  /**
   * Set if some records hold only changes. Maps a record's key to the key whose next record makes it obsolete in the state
   * store. If undefined, that is its own key.
   */
  readonly supersedingKey: ((key: Buffer) => Buffer) | undefined;
  /**
   * Creates the coordinator of a partition. The image contains everything committed before this broker's leader epoch.
   */
  createCoordinator(partition: Partition, image: Image): Active;
}
