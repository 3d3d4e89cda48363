import { CommandFailure } from '@milena/cli-runtime';

const NEWLINE = 0x0a;
/** Maximum line length. Without a limit, input without newlines would exhaust memory. */
const LINE_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Splits a byte stream into lines without their newlines, yielding together the lines that one chunk completes. Bytes
 * after the last newline are the final line. Throws a CommandFailure if a line is too long.
 */
export async function* readLines(
  input: AsyncIterable<Buffer>,
  bytesMax = LINE_BYTES_MAX,
): AsyncGenerator<readonly Buffer[]> {
  let begun: Buffer[] = [];
  let begunBytes = 0;
  for await (const chunk of input) {
    const lines: Buffer[] = [];
    let position = 0;
    for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, position)) {
      lines.push(Buffer.concat([...begun, chunk.subarray(position, end)]));
      begun = [];
      begunBytes = 0;
      position = end + 1;
    }
    const rest = chunk.subarray(position);
    if (rest.length > 0) begun.push(rest);
    begunBytes += rest.length;
    if (begunBytes > bytesMax) throw new CommandFailure(1, `a line of standard input is longer than ${bytesMax} bytes`);
    if (lines.length > 0) yield lines;
  }
  if (begunBytes > 0) yield [Buffer.concat(begun)];
}
