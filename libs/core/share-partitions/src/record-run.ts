import type { DeliveryState } from './share-state/share-state';

/** An acquisition lock: the member must acknowledge the records before it expires, or they are redelivered. */
export interface Acquisition {
  readonly memberId: string;
  /** When the lock expires, in monotonic ms. */
  readonly untilMs: number;
}

/** Consecutive records with the same delivery state, delivery count and lock. */
export interface RecordRun {
  readonly first: number;
  readonly last: number;
  /**
   * The delivery state. For acquired records: the state that their acknowledgement leads to, or available if there is
   * none yet.
   */
  readonly state: DeliveryState;
  /** How many times the records have been delivered. */
  readonly deliveryCount: number;
  readonly acquisition?: Acquisition;
  /** Set once the member has acknowledged the records: the number of the write that persists the acknowledgement. */
  readonly settledBy?: number;
}

/** Whether the records are in a terminal state, acknowledged or archived. */
export function isDone({ state, acquisition }: RecordRun): boolean {
  return acquisition === undefined && state !== 'available';
}

/** Whether the records can be acquired. */
export function isAvailable({ state, acquisition }: RecordRun): boolean {
  return acquisition === undefined && state === 'available';
}

/** Whether the records are acquired and not yet acknowledged. */
export function isAwaitingAcknowledgement({ acquisition, settledBy }: RecordRun): boolean {
  return acquisition !== undefined && settledBy === undefined;
}

/** Whether two runs are equal except for their offsets, and so can be merged. */
export function isAlike(left: RecordRun, right: RecordRun): boolean {
  return (
    left.state === right.state &&
    left.deliveryCount === right.deliveryCount &&
    left.settledBy === right.settledBy &&
    left.acquisition?.memberId === right.acquisition?.memberId &&
    left.acquisition?.untilMs === right.acquisition?.untilMs
  );
}
