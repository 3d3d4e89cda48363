import { printableLines } from '@milena/model';

const unescapedWrites = new WeakMap<Output, Output['write']>();

/** The part of stdout or stderr that `escapeOutput` changes. */
interface Output {
  write(chunk: string | Uint8Array, ...rest: never[]): unknown;
}

/**
 * Makes all further output of `stream` printable, whichever command writes it. Records, names and the errors of servers
 * hold text that clients have chosen.
 */
export function escapeOutput(stream: Output): void {
  const write = stream.write.bind(stream);
  unescapedWrites.set(stream, write);
  stream.write = (chunk, ...rest) =>
    write(printableLines(typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString()), ...rest);
}

/** Writes a text with control sequences of the CLI's own. The caller escapes every other part of it. */
export function writeUnescaped(stream: Output, text: string): void {
  (unescapedWrites.get(stream) ?? stream.write).call(stream, text);
}
