import type { DescMessage } from '@bufbuild/protobuf';
import { invalidField } from './invalid-field';

/** Largest admin request, as protobuf or as JSON. Decoding takes time for every element, and an element can be two bytes. */
export const REQUEST_BYTES_MAX = 128 * 1024;
/**
 * Maximum number of elements in a repeated request field: as many partitions as the controller changes in one request.
 */
const ELEMENTS_MAX = 10_000;

/** Returns the error for a request with too many elements in a repeated field; undefined for any other request. */
export function tooManyElements(schema: DescMessage, request: Readonly<Record<string, unknown>>) {
  for (const { name, localName } of schema.fields) {
    const value = request[localName];
    if (Array.isArray(value) && value.length > ELEMENTS_MAX) {
      return invalidField(name, `has ${value.length} elements; send at most ${ELEMENTS_MAX} in one request`);
    }
  }
  return undefined;
}
