import { invariant, offset, type Offset, type OffsetAndEpoch } from '@milena/model';
import type { VoterSet } from './voter-set';

interface WrittenVoters {
  readonly offset: Offset;
  readonly voters: VoterSet;
}

/**
 * The voter sets of the log, by the offset of their record (KIP-853). The latest set is in effect from the moment it is
 * appended, committed or not, unless its record is truncated.
 */
export class VoterSetHistory {
  private written: WrittenVoters[] = [];

  /** `bootstrap` is in effect until the first voter set is appended. */
  constructor(private readonly bootstrap: VoterSet) {}

  get latest(): VoterSet {
    return this.written.at(-1)?.voters ?? this.bootstrap;
  }

  /** The voter set that was in effect before the latest one. */
  get previous(): VoterSet {
    return this.written.at(-2)?.voters ?? this.bootstrap;
  }

  /** Offset of the latest voter set's record; undefined while the bootstrap set is in effect. */
  get latestOffset(): Offset | undefined {
    return this.written.at(-1)?.offset;
  }

  /** Whether the log holds any voter set: then kraft.version is 1, and a new leader need not write the bootstrap one. */
  get isWritten(): boolean {
    return this.written.length > 0;
  }

  /** Returns the last voter set written before `end`, if any. A snapshot that ends there must contain it. */
  writtenBefore(end: Offset): VoterSet | undefined {
    return this.written.findLast((entry) => entry.offset < end)?.voters;
  }

  append(at: Offset, voters: VoterSet): void {
    const last = this.written.at(-1);
    invariant(last === undefined || last.offset < at, 'voter sets must be appended in offset order', { offset: at });
    this.written.push({ offset: at, voters });
  }

  /** Removes the voter sets written at or after `end`. Returns whether the latest set changed. */
  truncateTo(end: Offset): boolean {
    const before = this.written.length;
    while ((this.written.at(-1)?.offset ?? -1) >= end) this.written.pop();
    return this.written.length !== before;
  }

  /** Resets the history to the voter set of a snapshot. `voters` is undefined if the snapshot has none. */
  restoreFromSnapshot(id: OffsetAndEpoch, voters: VoterSet | undefined): void {
    this.written = voters === undefined ? [] : [{ offset: offset(id.offset - 1), voters }];
  }

  /** Removes the voter sets written before `start` except the last, which snapshots at or after `start` still need. */
  forgetBefore(start: Offset): void {
    const firstRetained = this.written.findLastIndex((entry) => entry.offset < start);
    if (firstRetained > 0) this.written.splice(0, firstRetained);
  }
}
