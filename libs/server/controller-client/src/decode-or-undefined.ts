import { MalformedInput } from '@milena/bytes';

/** Decodes a response; undefined if it is malformed. */
export function decodeOrUndefined<Response>(
  decode: (bytes: Uint8Array) => Response,
  bytes: Uint8Array,
): Response | undefined {
  try {
    return decode(bytes);
  } catch (error) {
    if (error instanceof MalformedInput) return undefined;
    throw error;
  }
}
