import type { Offset } from '@milena/model';
import type { BatchHeader } from '@milena/record-batch';

/** The end of the part of a log that recovery has validated so far. */
export interface CheckedEnd {
  readonly offset: Offset;
  /** Leader epoch of the last validated batch, or -1 before the first. */
  readonly epoch: number;
}

/**
 * Additional recovery checks supplied by the owner of a log, because a batch's CRC covers neither its base offset nor
 * its leader epoch. With these rules, leader-epoch-checkpoint, which has no checksum, is ignored and the epochs are
 * rebuilt from the batches.
 */
export interface RecoveryRules {
  /**
   * Whether a batch with a valid CRC may follow the validated log. If false, it is treated as the first invalid batch.
   */
  accepts(batch: BatchHeader, before: CheckedEnd): boolean;
  /**
   * Called before recovery removes data after `end`, starting with the segment at `path`. Throw to prevent the removal.
   */
  beforeCut(end: Offset, path: string): void;
}
