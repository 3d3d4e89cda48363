import { CommandFailure } from '@milena/cli-runtime';

const LINE_FEED = 0x0a;
const CARRIAGE_RETURN = 0x0d;
const BYTE_ORDER_MARK = Buffer.from('\ufeff');
/** Maximum line length. Without a limit, input without newlines would exhaust memory. */
const LINE_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Splits a byte stream into lines, yielding together the lines that one chunk completes. As in Kafka's console producer, a
 * line ends at LF, CRLF or CR, and bytes after the last line break are the final line. A leading byte order mark is
 * dropped, and all other bytes stay as they are. Throws a CommandFailure if a line is too long.
 */
export async function* readLines(
  input: AsyncIterable<Buffer>,
  bytesMax = LINE_BYTES_MAX,
): AsyncGenerator<readonly Buffer[]> {
  let begun: Buffer[] = [];
  let begunBytes = 0;
  let isFirst = true;
  let previous: number | undefined;
  const finish = (last: Buffer): Buffer => {
    const line = Buffer.concat([...begun, last]);
    const hasMark = isFirst && line.subarray(0, BYTE_ORDER_MARK.length).equals(BYTE_ORDER_MARK);
    begun = [];
    begunBytes = 0;
    isFirst = false;
    return hasMark ? line.subarray(BYTE_ORDER_MARK.length) : line;
  };
  for await (const chunk of input) {
    const lines: Buffer[] = [];
    let position = 0;
    for (const end of lineBreaks(chunk)) {
      const completesBreak = chunk[end] === LINE_FEED && (end === 0 ? previous : chunk[end - 1]) === CARRIAGE_RETURN;
      if (!completesBreak) lines.push(finish(chunk.subarray(position, end)));
      position = end + 1;
    }
    previous = chunk.at(-1) ?? previous;
    const rest = chunk.subarray(position);
    if (rest.length > 0) begun.push(rest);
    begunBytes += rest.length;
    if (begunBytes > bytesMax) throw new CommandFailure(1, `a line of standard input is longer than ${bytesMax} bytes`);
    if (lines.length > 0) yield lines;
  }
  const last = finish(Buffer.alloc(0));
  if (last.length > 0) yield [last];
}

/** The positions of all line feeds and carriage returns, in order. */
function lineBreaks(chunk: Buffer): readonly number[] {
  const positions: number[] = [];
  for (const byte of [LINE_FEED, CARRIAGE_RETURN])
    for (let at = chunk.indexOf(byte); at >= 0; at = chunk.indexOf(byte, at + 1)) positions.push(at);
  return positions.sort((left, right) => left - right);
}
