import type { LogEntry } from '@milena/coordinator';
import { ZERO_OFFSET, type Offset } from '@milena/model';
import type { Logger, Timer, Timers } from '@milena/platform';
import type { Partition } from '@milena/replica-manager';
import { isBeginningOf, positionBefore, type LogPosition } from './log-position';
import { readRecordChunk } from './record-chunk';

/** Delay for batching committed records before they are replayed. */
const GATHER_MS = 50;
/** Pause between chunks, so that a follower that is catching up does not block other work. */
const FOLLOWER_PAUSE_MS = 10;

/** The dependencies of a `KeptImage`. */
export interface KeptImageOptions<Image> {
  readonly partition: Pick<Partition, 'topicPartition' | 'log' | 'highWatermark' | 'readableEnd'>;
  readonly replay: (image: Image, entries: readonly LogEntry[]) => Image;
  /** Loads the initial image from the local store. */
  readonly load: () => Promise<ImageAt<Image>>;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** An image and the log position that it reflects. */
export interface ImageAt<Image> extends LogPosition {
  readonly image: Image;
}

/** The image that a new leader has loaded, and the offset from which it had to read the log. */
export interface ReadImage<Image> extends ImageAt<Image> {
  readonly readFrom: Offset;
}

/**
 * A follower's in-memory image of a coordinator partition, so that on election it only has to read the tail of the log.
 * Retains committed records only, since the rest may be truncated.
 */
export class KeptImage<Image> {
  #kept: ImageAt<Image> | undefined;
  #loading: Promise<ImageAt<Image>> | undefined;
  #timer: Timer | undefined;
  /** Identifies the current read. A new read supersedes it and continues from its position. */
  #turn: object | undefined;

  constructor(private readonly options: KeptImageOptions<Image>) {}

  /** Schedules a replay of newly committed records. */
  follow(): void {
    this.#timer ??= this.options.timers.after(GATHER_MS, () => {
      this.#timer = undefined;
      void this.#read(() => this.options.partition.readableEnd('uncommitted'), FOLLOWER_PAUSE_MS);
    });
  }

  /**
   * Reads up to the start offset of a new leader epoch, including uncommitted records. Returns undefined if it fails or
   * is cancelled.
   */
  readUpTo(offset: Offset): Promise<ReadImage<Image> | undefined> {
    this.#cancel();
    return this.#read(() => offset, 0);
  }

  /** Continues from the committed image of a coordinator that has resigned. */
  resume(image: ImageAt<Image>): void {
    this.#cancel();
    this.#kept = image;
  }

  /** Drops the image, because a coordinator has taken it over or the replica is being removed. */
  release(): void {
    this.#cancel();
    this.#kept = undefined;
  }

  #cancel(): void {
    this.#turn = undefined;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** Returns the image to continue from: the current one if it still matches the log, or else the stored one. */
  #position(): ImageAt<Image> | Promise<ImageAt<Image>> {
    if (this.#kept !== undefined && isBeginningOf(this.options.partition.log, this.#kept)) return this.#kept;
    // The broker may be elected while it is still loading as a follower, so share that load.
    this.#loading ??= this.options.load().finally(() => (this.#loading = undefined));
    return this.#loading;
  }

  async #read(upTo: () => Offset, pauseMs: number): Promise<ReadImage<Image> | undefined> {
    const { partition, replay, timers, logger } = this.options;
    const turn = {};
    this.#turn = turn;
    let at: ImageAt<Image> | undefined;
    let readFrom = ZERO_OFFSET;
    while (this.#turn === turn) {
      // The log may also have been truncated during a pause.
      if (at === undefined || !isBeginningOf(partition.log, at)) {
        at = await this.#position();
        readFrom = at.nextOffset;
        if (this.#turn === turn) this.#kept = at;
        continue;
      }
      if (at.nextOffset >= upTo()) return { ...at, readFrom };
      const chunk = readRecordChunk(partition.log, { from: at.nextOffset, upTo: upTo() });
      if (!chunk.ok || chunk.value.nextOffset <= at.nextOffset) {
        const error = chunk.ok ? 'unexpected end of log' : chunk.error.message;
        logger.error('failed to read coordinator partition', { ...partition.topicPartition, error });
        return undefined;
      }
      const { entries, nextOffset } = chunk.value;
      at = { image: replay(at.image, entries), ...positionBefore(partition.log, nextOffset) };
      if (nextOffset <= partition.highWatermark) this.#kept = at;
      // Yield, so that a long log does not block other work.
      if (nextOffset < upTo()) await new Promise<void>((resolve) => timers.after(pauseMs, resolve));
    }
    return undefined;
  }
}
