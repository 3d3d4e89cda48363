import { ZERO_OFFSET, type LogEntry, type Offset } from '@milena/model';
import { BackgroundTask, sleep, type Logger, type TaskPlatform } from '@milena/platform';
import type { Partition } from '@milena/replica-manager';
import { isPrefixOfLog, positionBefore, watchLog, type LogPosition } from './log-position';
import { readRecordChunk } from './record-chunk';

/** Delay for batching committed records before they are replayed. */
const REPLAY_DELAY_MS = 50;
/** Pause between chunks, so that a follower that is catching up does not block other work. */
const FOLLOWER_PAUSE_MS = 10;
/** Delay before a leader repeats a read that failed. */
const RETRY_MS = 1_000;

export interface StandbyImageOptions<Image> extends TaskPlatform {
  readonly partition: Pick<Partition, 'topicPartition' | 'log' | 'highWatermark' | 'readableEnd'>;
  readonly replay: (image: Image, entries: readonly LogEntry[]) => Image;
  /** Loads the initial image from the local store, awaiting `pause` between reads. */
  readonly load: (pause: () => Promise<void>) => Promise<ImageAt<Image>>;
  readonly logger: Logger;
}

/** One read of the log. */
interface Turn {
  /** Pause between two chunks. */
  readonly pauseMs: number;
  /** True while a follower's replay is in progress. */
  isReplaying: boolean;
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
export class StandbyImage<Image> {
  #current: ImageAt<Image> | undefined;
  #loading: Promise<ImageAt<Image>> | undefined;
  readonly #task: BackgroundTask;
  /** Identifies the current read. A new read supersedes it and continues from its position. */
  #currentRead: Turn | undefined;

  constructor(private readonly options: StandbyImageOptions<Image>) {
    // The run does not await the replay, because a read that was superseded must not delay the next one.
    this.#task = new BackgroundTask(options, { name: 'coordinator-standby-replay', run: () => void this.#replay() });
  }

  /** Schedules a replay of newly committed records. */
  follow(): void {
    this.#task.trigger(REPLAY_DELAY_MS);
  }

  async #replay(): Promise<void> {
    // A replay in progress continues to the new high watermark. Superseding it would discard every slow read.
    if (this.#currentRead?.isReplaying === true) return;
    const turn = { pauseMs: FOLLOWER_PAUSE_MS, isReplaying: true };
    await this.#read(turn, () => this.options.partition.readableEnd('uncommitted'));
    turn.isReplaying = false;
  }

  /**
   * Reads up to the start offset of a new leader epoch, including uncommitted records. Retries a read that fails, and
   * returns undefined if it is cancelled.
   */
  readUpTo(offset: Offset): Promise<ReadImage<Image> | undefined> {
    this.#cancel();
    return this.#read({ pauseMs: 0, isReplaying: false }, () => offset);
  }

  /** Continues from the committed image of a coordinator that has resigned. */
  resume(image: ImageAt<Image>): void {
    this.#cancel();
    this.#current = image;
  }

  /** Drops the image, because a coordinator has taken it over or the replica is being removed. */
  release(): void {
    this.#cancel();
    this.#current = undefined;
  }

  #cancel(): void {
    this.#currentRead = undefined;
    this.#task.stop();
  }

  /** Returns the image to continue from: the current one if it still matches the log, or else the stored one. */
  #position(): ImageAt<Image> | Promise<ImageAt<Image>> {
    if (this.#current !== undefined && isPrefixOfLog(this.options.partition.log, this.#current)) return this.#current;
    // The broker may be elected while it is still loading as a follower, so share that load.
    this.#loading ??= this.options.load(() => this.#pauseLoad()).finally(() => (this.#loading = undefined));
    return this.#loading;
  }

  /** Slows a follower's load from the store, as its reads of the log are. The pauses end when it is elected. */
  async #pauseLoad(): Promise<void> {
    const pauseMs = this.#currentRead?.pauseMs ?? 0;
    if (pauseMs > 0) await sleep(this.options.timers, pauseMs);
  }

  async #read(turn: Turn, upTo: () => Offset): Promise<ReadImage<Image> | undefined> {
    const { partition, replay, timers, logger } = this.options;
    this.#currentRead = turn;
    let at: ImageAt<Image> | undefined;
    let readFrom = ZERO_OFFSET;
    let failedAt: Offset | undefined;
    while (this.#currentRead === turn) {
      // The log may also have been truncated during a pause.
      if (at === undefined || !isPrefixOfLog(partition.log, at)) {
        at = await this.#position();
        readFrom = at.nextOffset;
        if (this.#currentRead === turn) this.#current = at;
        continue;
      }
      if (at.nextOffset >= upTo()) return { ...at, readFrom };
      const hasChanged = watchLog(partition);
      const range = { from: at.nextOffset, upTo: upTo() };
      const chunk = await readRecordChunk(partition.log, range);
      if (this.#currentRead !== turn || hasChanged()) continue;
      if (!chunk.ok) {
        if (failedAt !== at.nextOffset) {
          logger.error(
            'failed to read coordinator partition; this broker cannot load the coordinator until a later read succeeds',
            { ...partition.topicPartition, error: chunk.error.message },
          );
        }
        // A follower tries again when the high watermark advances. A leader waits, for example for a repair.
        if (turn.isReplaying) return undefined;
        failedAt = at.nextOffset;
        await sleep(timers, RETRY_MS);
        continue;
      }
      const { entries } = chunk.value;
      const isAtEnd = chunk.value.nextOffset <= range.from;
      // A follower's high watermark can be inside a batch. A leader's log can end in an offset gap, after a truncation.
      if (isAtEnd && turn.isReplaying) return undefined;
      const nextOffset = isAtEnd ? range.upTo : chunk.value.nextOffset;
      at = { image: replay(at.image, entries), ...positionBefore(partition.log, nextOffset) };
      if (nextOffset <= partition.highWatermark) this.#current = at;
      // Yield, so that a long log does not block other work.
      if (nextOffset < upTo()) await sleep(timers, turn.pauseMs);
    }
    return undefined;
  }
}
