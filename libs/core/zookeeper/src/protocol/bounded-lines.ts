/** Characters of an answer that lists something: who asks with four letters is not held to any bound. */
const LISTED_MAX = 4 * 1024 * 1024;
/** Lines of such a response: many short lines take longer to produce than few long ones. */
const LINES_MAX = 30_000;

/** Lines as one text, up to a bound; the last line says when there are more. */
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
