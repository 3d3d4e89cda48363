import { MalformedInput } from '@milena/bytes';

/** Returns the result of `read`, or undefined if it has met corrupt bytes. Other errors are thrown. */
export function unlessMalformed<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof MalformedInput) return undefined;
    throw error;
  }
}
