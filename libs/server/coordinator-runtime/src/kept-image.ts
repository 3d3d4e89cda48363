import type { LogEntry } from '@milena/coordinator';
import { ZERO_OFFSET, type Offset } from '@milena/model';
import type { Logger, Timer, Timers } from '@milena/platform';
import type { Partition } from '@milena/replica-manager';
import { isBeginningOf, positionBefore, type LogPosition } from './log-position';
import { readRecordChunk } from './record-chunk';

/** Committed records are taken in together after this time. */
const GATHER_MS = 50;
/** A follower with much to read lets others work in between. */
const FOLLOWER_PAUSE_MS = 10;

/** What an image is kept from. */
export interface KeptImageOptions<Image> {
  readonly partition: Pick<Partition, 'topicPartition' | 'log' | 'highWatermark' | 'readableEnd'>;
  readonly replay: (image: Image, entries: readonly LogEntry[]) => Image;
  /** Where it begins: the state as it was written down before the broker started. */
  readonly load: () => Promise<ImageAt<Image>>;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** The state as of a place in the log. */
export interface ImageAt<Image> extends LogPosition {
  readonly image: Image;
}

/** What a new leader has read, and from where on. */
export interface ReadImage<Image> extends ImageAt<Image> {
  readonly readFrom: Offset;
}

/**
 * The state of one partition in the memory of a replica that does not lead it, so that it can lead at any time without reading
 * more than the last moments of the log. Only what is committed is kept: the rest may be cut off again.
 */
export class KeptImage<Image> {
  #kept: ImageAt<Image> | undefined;
  #loading: Promise<ImageAt<Image>> | undefined;
  #timer: Timer | undefined;
  /** Whose turn it is to read: whoever comes next goes on from where the former one got to. */
  #turn: object | undefined;

  constructor(private readonly options: KeptImageOptions<Image>) {}

  /** There may be more that is committed: it is taken in soon. */
  follow(): void {
    this.#timer ??= this.options.timers.after(GATHER_MS, () => {
      this.#timer = undefined;
      void this.#read(() => this.options.partition.readableEnd('uncommitted'), FOLLOWER_PAUSE_MS);
    });
  }

  /** Reads on to the place where a leadership begins, committed or not; undefined when that failed or was given up. */
  readUpTo(offset: Offset): Promise<ReadImage<Image> | undefined> {
    this.#cancel();
    return this.#read(() => offset, 0);
  }

  /** Goes on from what a coordinator here knew when it ended. */
  resume(image: ImageAt<Image>): void {
    this.#cancel();
    this.#kept = image;
  }

  /** Keeps nothing, because a coordinator here does, or the replica goes. */
  release(): void {
    this.#cancel();
    this.#kept = undefined;
  }

  #cancel(): void {
    this.#turn = undefined;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  /** Where to go on. */
  #position(): ImageAt<Image> | Promise<ImageAt<Image>> {
    if (this.#kept !== undefined && isBeginningOf(this.options.partition.log, this.#kept)) return this.#kept;
    // A leadership may begin while a follower still loads.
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
      // Also when it was cut off during a pause.
      if (at === undefined || !isBeginningOf(partition.log, at)) {
        at = await this.#position();
        readFrom = at.nextOffset;
        if (this.#turn === turn) this.#kept = at;
        continue;
      }
      if (at.nextOffset >= upTo()) return { ...at, readFrom };
      const chunk = readRecordChunk(partition.log, { from: at.nextOffset, upTo: upTo() });
      if (!chunk.ok || chunk.value.nextOffset <= at.nextOffset) {
        const error = chunk.ok ? 'the log ends early' : chunk.error.message;
        logger.error('coordinated partition cannot be read', { ...partition.topicPartition, error });
        return undefined;
      }
      const { entries, nextOffset } = chunk.value;
      at = { image: replay(at.image, entries), ...positionBefore(partition.log, nextOffset) };
      if (nextOffset <= partition.highWatermark) this.#kept = at;
      // A long log must not keep everybody else waiting.
      if (nextOffset < upTo()) await new Promise<void>((resolve) => timers.after(pauseMs, resolve));
    }
    return undefined;
  }
}
