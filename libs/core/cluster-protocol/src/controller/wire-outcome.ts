import { errorCode, errorName, failure, success, type Result } from '@milena/model';

/** The error fields that every outcome carries. */
export interface WireOutcome {
  readonly errorCode: number;
  readonly errorMessage: string;
}

/** Converts a result to error fields; NONE and an empty message on success. */
export function outcomeToWire(result: Result<unknown>): WireOutcome {
  return result.ok
    ? { errorCode: errorCode('NONE'), errorMessage: '' }
    : { errorCode: errorCode(result.error.code), errorMessage: result.error.message };
}

/** Reads a result from error fields. `value` reads the rest of the message and is called only on success. */
export function outcomeFromWire<T>({ errorCode: code, errorMessage }: WireOutcome, value: () => T): Result<T> {
  const name = errorName(code);
  return name === 'NONE' ? success(value()) : failure(name, errorMessage);
}
