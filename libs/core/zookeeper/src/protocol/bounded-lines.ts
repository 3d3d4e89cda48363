/** Maximum characters in a four-letter word listing. No other limit applies to these unauthenticated requests. */
const LISTED_MAX = 4 * 1024 * 1024;
/** Maximum lines in a four-letter word listing: many short lines take longer to produce than few long ones. */
const LINES_MAX = 30_000;

/** Joins lines into one response of bounded size. A truncated response ends with `...`. */
export function boundedLines(lines: Iterable<string>): string {
  let text = '';
  let count = 0;
  for (const line of lines) {
    count += 1;
    if (count > LINES_MAX || text.length + line.length > LISTED_MAX) return `${text}...\n`;
    text += `${line}\n`;
  }
  return text;
}
