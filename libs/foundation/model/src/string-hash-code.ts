/** Returns Java's `String.hashCode` of a text: a signed 32-bit integer. */
export function stringHashCode(text: string): number {
  let hash = 0;
  for (let index = 0; index < text.length; index += 1) hash = (Math.imul(hash, 31) + text.charCodeAt(index)) | 0;
  return hash;
}
