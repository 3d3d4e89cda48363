import { errorName, type ErrorName } from '@milena/model';

/** Returns the errors of a Kafka response: all its error codes other than NONE, at any depth. */
export function errorsIn(response: unknown): readonly ErrorName[] {
  if (typeof response !== 'object' || response === null || ArrayBuffer.isView(response)) return [];
  return Object.entries(response).flatMap(([name, value]: [string, unknown]) => {
    if (typeof value === 'number') return value !== 0 && /[eE]rrorCode$/.test(name) ? [errorName(value)] : [];
    // The records of a Fetch response may be a reference to the log.
    return name === 'records' ? [] : errorsIn(value);
  });
}
