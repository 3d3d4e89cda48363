import type { BatchMark } from '../read-log';
import type { World } from '../world';

/** What a new leader has on its disk. */
export interface LeaderFiles {
  readonly marks: readonly BatchMark[];
  /** End offset (exclusive) of the leader's latest snapshot; 0 without one. */
  readonly snapshotEnd: number;
}

interface CommittedEnd {
  readonly lastOffset: number;
  readonly epoch: number;
}

/** Checks R4: the files of a newly elected leader contain everything that was committed before. */
export class LeaderCompleteness {
  /** By epoch: the end of the committed log when that epoch's leader was first seen. */
  readonly #seen = new Map<number, CommittedEnd | undefined>();

  constructor(
    private readonly world: World,
    /** Returns the latest committed batch that was delivered to any node. */
    private readonly lastCommitted: () => CommittedEnd | undefined,
  ) {}

  /**
   * Checks a node that leads `epoch`. `files` is called once per epoch and returns undefined if they are unreadable.
   */
  leads(node: string, epoch: number, files: () => LeaderFiles | undefined): void {
    if (this.#seen.has(epoch)) return;
    const later = [...this.#seen.keys()].filter((each) => each > epoch);
    // A leader that was paused since its election need not have what later epochs committed.
    const committed = later.length > 0 ? this.#seen.get(Math.min(...later)) : this.lastCommitted();
    this.#seen.set(epoch, committed);
    if (committed === undefined) return this.world.mark('a leader was elected while nothing was committed');
    if (committed.epoch > epoch) return;
    if (this.#seen.size > 10) this.world.mark('a leader had more than ten epochs before it');
    const found = files();
    // `SnapshotContents` checks the contents of snapshots.
    if (found === undefined || found.snapshotEnd > committed.lastOffset) return;
    const { marks } = found;
    if (marks.some((mark) => mark.lastOffset === committed.lastOffset && mark.epoch === committed.epoch)) return;
    const end = marks.at(-1);
    this.world.report(
      'R4 leader completeness',
      `${node} leads epoch ${epoch} with a log up to ${end?.lastOffset} of epoch ${end?.epoch}, ` +
        `but ${committed.lastOffset} of epoch ${committed.epoch} was committed before`,
    );
  }
}
