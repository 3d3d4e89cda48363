import { errorName, type ErrorName } from '@milena/model';

/**
 * Calls `visit` with every error code of a Kafka response and of its nested arrays, including NONE. It runs for every
 * response, so it allocates nothing.
 */
export function forEachErrorCode(response: unknown, visit: (code: number) => void): void {
  if (!isStruct(response)) return;
  for (const field in response) {
    const value = response[field];
    if (typeof value === 'number') {
      if (field === 'errorCode' || field === 'partitionErrorCode' || field === 'acknowledgeErrorCode') visit(value);
    } else if (Array.isArray(value)) {
      // All elements have one type, so an array of numbers, strings or buffers ends at its first element.
      for (let index = 0; isStruct(value[index]); index++) forEachErrorCode(value[index], visit);
    }
  }
}

/** Returns the errors of a Kafka response: all its error codes other than NONE. */
export function errorsIn(response: unknown): readonly ErrorName[] {
  const errors: ErrorName[] = [];
  forEachErrorCode(response, (code) => {
    if (code !== 0) errors.push(errorName(code));
  });
  return errors;
}

function isStruct(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);
}
