/**
 * Thrown by decoders for invalid input, such as truncated data, a wrong length or a bad varint. Callers at the system's
 * edges catch it.
 */
export class MalformedInput extends Error {
  override readonly name: string = 'MalformedInput';
}

/** Thrown for stored bytes that are intact, but in a format of a newer version. They must never be called corrupt. */
export class UnsupportedFormat extends MalformedInput {
  override readonly name = 'UnsupportedFormat';
}

/** Returns the result of `read`, or undefined if it throws `MalformedInput`. */
export function unlessMalformed<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof MalformedInput) return undefined;
    throw error;
  }
}
