/** Quotes text as a string literal of a list's `filter` (AIP-160). */
export function filterLiteral(text: string): string {
  return `"${text.replace(/["\\]/g, '\\$&')}"`;
}
