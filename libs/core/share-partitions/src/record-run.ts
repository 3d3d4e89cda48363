import type { DeliveryState } from './share-state/share-state';

/** A member that records are given to until a time: it says what became of them, or they are given to others. */
export interface Acquisition {
  readonly memberId: string;
  /** Monotonic clock, milliseconds. */
  readonly untilMs: number;
}

/** Records next to each other of which the same is to be said. */
export interface RecordRun {
  readonly first: number;
  readonly last: number;
  /** What they are; of acquired ones what they become by what the member has said, and available while it has said nothing. */
  readonly state: DeliveryState;
  /** How often they have been given to somebody. */
  readonly deliveryCount: number;
  readonly acquisition?: Acquisition;
  /** Set once the member has spoken: the write with which that is kept. */
  readonly settledBy?: number;
}

/** Nothing more will come of them. */
export function isDone({ state, acquisition }: RecordRun): boolean {
  return acquisition === undefined && state !== 'available';
}

/** Records that somebody may be given. */
export function isFree({ state, acquisition }: RecordRun): boolean {
  return acquisition === undefined && state === 'available';
}

/** Records given to somebody who has not spoken yet. */
export function isHeld({ acquisition, settledBy }: RecordRun): boolean {
  return acquisition !== undefined && settledBy === undefined;
}

/** Whether the same is to be said of both. */
export function isAlike(left: RecordRun, right: RecordRun): boolean {
  return (
    left.state === right.state &&
    left.deliveryCount === right.deliveryCount &&
    left.settledBy === right.settledBy &&
    left.acquisition?.memberId === right.acquisition?.memberId &&
    left.acquisition?.untilMs === right.acquisition?.untilMs
  );
}
