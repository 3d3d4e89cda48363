import type { QuorumLink } from '@milena/controller-client';
import { isSynthetic, pushedOffset, quorumOffset } from '../metadata-offsets';

/** Tracks whether a KRaft quorum holds /controller, and converts between its offsets and the pushed ones. */
export class FollowedQuorum implements QuorumLink {
  #isActive = false;
  /** The last value of /controller_epoch that a KRaft controller was seen to hold. */
  #epoch: number | undefined;

  /** Records the holder of /controller. */
  setController({ epoch, isKraft }: { readonly epoch: number; readonly isKraft: boolean }): void {
    this.#isActive = isKraft;
    if (isKraft) this.#epoch = epoch;
  }

  isActive(): boolean {
    return this.#isActive;
  }

  toController(offset: number): number {
    return this.#isActive && this.#epoch !== undefined ? quorumOffset(offset, this.#epoch) : offset;
  }

  /** The epoch may be over: every later controller pushes larger offsets, and has all that was written before. */
  fromController(offset: number): number {
    return this.#epoch === undefined || isSynthetic(offset) ? offset : pushedOffset(offset, this.#epoch);
  }
}
