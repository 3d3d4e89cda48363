import type { StoreState } from '../remote-log-status';

/** What the last check of the store found. `unverified` also means that the last check failed. */
export type Ownership =
  'owned' | Exclude<StoreState, 'available' | 'unreachable' | 'denied' | 'throttled' | 'rejected'>;

/** The outcome of a check, or of one of its steps. */
export interface Verdict {
  readonly ownership: Ownership;
  /** Why the broker may not write; empty if it may. */
  readonly message: string;
}

export const OWNED: Verdict = { ownership: 'owned', message: '' };

/** The verdict of a check that has failed. */
export function unverified(message: string): Verdict {
  return { ownership: 'unverified', message };
}
