import type { BatchMark } from '../read-log';
import type { World } from '../world';

/** The observed state of a Raft leader. */
export interface LeaderObservation {
  readonly nodeId: number;
  readonly epoch: number;
  readonly highWatermark: number;
  /** Returns the batches in the node's log files. Called only when the high watermark has changed. */
  log(): readonly BatchMark[] | undefined;
}

/**
 * Checks R7: a leader advances its high watermark only past a record of its own epoch, because records of older epochs
 * may still be overwritten even if a majority has them (Raft section 5.4.2, figure 8). The start of the epoch is read
 * from the log files.
 */
export class OwnEpochCommit {
  /** By node: the last epoch in which it was seen as leader, and its high watermark. */
  readonly #seen = new Map<
    number,
    { readonly epoch: number; readonly highWatermark: number; readonly settled: boolean }
  >();

  constructor(private readonly world: World) {}

  leads({ nodeId, epoch, highWatermark, log }: LeaderObservation): void {
    const before = this.#seen.get(nodeId);
    if (before?.epoch === epoch && (before.settled || before.highWatermark === highWatermark)) return;
    const moved = before?.epoch === epoch;
    this.#seen.set(nodeId, { epoch, highWatermark, settled: moved });
    if (!moved) return;
    const first = log()?.find((mark) => mark.epoch === epoch);
    if (first === undefined || highWatermark > first.baseOffset) return;
    const start = `whose first record is at offset ${first.baseOffset}`;
    this.world.report(
      'R7 own epoch commit',
      `controller ${nodeId} committed up to ${highWatermark} in epoch ${epoch}, ${start}`,
    );
  }
}
