import type { LogSegment } from '../segments/log-segment';
import type { PartitionLogOptions } from '../base/log-options';

/** How long replaced segment files remain for pending reads: Kafka's default for `file.delete.delay.ms`. */
const DELETE_DELAY_MS = 60_000;

/** The segments that compaction has replaced, retained for a while because reads may still use them. */
export class SupersededSegments {
  #pendingDeletion: { readonly segment: LogSegment; readonly untilMs: number }[] = [];
  #count = 0;

  constructor(private readonly options: Pick<PartitionLogOptions, 'clock' | 'logger' | 'dir' | 'queue'>) {}

  /** Renames the files of replaced segments to `.deleted` and schedules their deletion. Throws DiskError. */
  add(segments: readonly LogSegment[]): void {
    const untilMs = this.options.clock.monotonicMs() + DELETE_DELAY_MS;
    for (const segment of segments) {
      this.#count += 1;
      // The counter keeps names unique: the next segment with this base offset may be replaced before this one is
      // deleted.
      segment.supersede(`.${this.#count}.deleted`);
      this.#pendingDeletion.push({ segment, untilMs });
    }
  }

  /** Deletes the files of the replaced segments whose delay has expired. */
  expire(): void {
    const { clock, logger, dir, queue } = this.options;
    const now = clock.monotonicMs();
    const due = this.#pendingDeletion.filter(({ untilMs }) => untilMs <= now);
    if (due.length === 0) return;
    this.#pendingDeletion = this.#pendingDeletion.filter(({ untilMs }) => untilMs > now);
    for (const { segment } of due) {
      segment.remove(queue).catch((error: unknown) =>
        logger.error('failed to delete segment files; they stay on disk until the next start', {
          directory: dir,
          error,
        }),
      );
    }
  }

  /** Closes the files of the replaced segments. The next start deletes them. */
  async close(): Promise<void> {
    for (const { segment } of this.#pendingDeletion) await segment.close();
  }
}
