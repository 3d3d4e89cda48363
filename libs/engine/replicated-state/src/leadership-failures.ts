import type { ErrorName } from '@milena/model';

/**
 * The error codes returned when this node is not the leader. They should make the caller look for the current leader.
 */
export interface LeadershipFailures {
  /** Error code for when nothing was appended, so the request can safely be sent to another node. */
  readonly notLeading: ErrorName;
  /**
   * Error code for leadership lost after the append. The next leader may commit the records, so it must not imply a
   * rejection.
   */
  readonly outcomeUnknown: ErrorName;
}
