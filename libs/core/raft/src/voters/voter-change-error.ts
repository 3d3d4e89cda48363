import type { ErrorName } from '@milena/model';

/** The error of a rejected voter change. REQUEST_TIMED_OUT is retriable. */
export interface VoterChangeError {
  readonly error: ErrorName;
  /** Human-readable reason for the error. */
  readonly message: string;
}

export function voterChangeError(error: ErrorName, message: string): VoterChangeError {
  return { error, message };
}
