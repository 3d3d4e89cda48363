import type { ErrorName } from './error-code';

/** A validation error in one field of a request. */
export interface FieldViolation {
  /** Path of the field as the request spells it, e.g. `topic.partition_count`. */
  readonly field: string;
  readonly description: string;
}

/** Machine-readable details of a failure, in addition to its code. */
export interface FailureDetails {
  /** The resources concerned, by kind: `{ topic: 'orders' }`. */
  readonly about?: Readonly<Record<string, string>>;
  /** The invalid fields, if request fields caused the failure. */
  readonly violations?: readonly FieldViolation[];
}

/**
 * An expected failure: a Kafka error name and a one-sentence message for the caller that names the affected resource.
 */
export interface Failure extends FailureDetails {
  readonly code: ErrorName;
  readonly message: string;
}

/** Outcome of an operation that can fail in expected ways. Expected failures are values, never exceptions. */
export type Result<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: Failure };

/** Creates a successful `Result`. */
export function success<T>(value: T): Result<T> {
  return { ok: true, value };
}

/** Creates a failed `Result`, assignable to any result type. */
export function failure(
  code: ErrorName,
  message: string,
  details: FailureDetails = {},
): { readonly ok: false; readonly error: Failure } {
  return { ok: false, error: { code, message, ...details } };
}
