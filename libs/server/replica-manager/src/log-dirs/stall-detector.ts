import type { DiskQueue } from '@milena/disk-queue';
import type { Logger } from '@milena/platform';

/** How often `StallDetector.check` must be called within `log.dir.stall.timeout.ms`. */
export const STALL_CHECKS_PER_TIMEOUT = 10;
/**
 * The checks in a row that change the state. After a pause of the whole process, one check finds an overdue write whose
 * completion the event loop has merely not seen yet.
 */
const CHECKS_IN_A_ROW = { toStall: 2, toRecover: 3 } as const;
/** The shares of the timeout that the oldest write has waited on a disk that has recovered, and on one that is slow. */
const WAITED_SHARE = { recoveredMax: 1 / 5, slowMin: 1 / 2 } as const;

export interface StallDetectorOptions {
  readonly queue: Pick<DiskQueue, 'waitedMs' | 'queuedBytes'>;
  /** Path of the log directory. */
  readonly path: string;
  /** `log.dir.stall.timeout.ms`. */
  readonly stallTimeoutMs: number;
  readonly logger: Logger;
}

/** Decides from the age of its oldest queued write whether a log directory is stalled. */
export class StallDetector {
  #isStalled = false;
  /** The latest checks in a row that contradict `isStalled`. */
  #contradictions = 0;

  constructor(private readonly options: StallDetectorOptions) {}

  /** Whether the replicas of the log directory give up their leaderships, stop fetching and leave the ISRs. */
  get isStalled(): boolean {
    return this.#isStalled;
  }

  /** Whether the log directory is stalled, or may be soon. */
  get isSlow(): boolean {
    const { queue, stallTimeoutMs } = this.options;
    return this.#isStalled || queue.waitedMs >= stallTimeoutMs * WAITED_SHARE.slowMin;
  }

  /** Updates `isStalled`, and logs a change. */
  check(): void {
    const { queue, path, stallTimeoutMs, logger } = this.options;
    const { waitedMs, queuedBytes } = queue;
    const contradicts = this.#isStalled
      ? waitedMs <= stallTimeoutMs * WAITED_SHARE.recoveredMax
      : waitedMs >= stallTimeoutMs;
    this.#contradictions = contradicts ? this.#contradictions + 1 : 0;
    if (this.#contradictions < CHECKS_IN_A_ROW[this.#isStalled ? 'toRecover' : 'toStall']) return;
    this.#contradictions = 0;
    this.#isStalled = !this.#isStalled;
    const facts = { path, waitedMs: Math.round(waitedMs), queuedBytes };
    if (this.#isStalled)
      logger.error('log directory is stalled, giving up its leaderships and leaving the ISRs', facts);
    else logger.info('log directory is no longer stalled, rejoining the ISRs', { path });
  }
}
