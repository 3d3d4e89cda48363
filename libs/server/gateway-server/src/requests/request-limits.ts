/** Largest admin request, as protobuf or as JSON. Decoding takes time for every element, and an element can be two bytes. */
export const REQUEST_BYTES_MAX = 128 * 1024;
