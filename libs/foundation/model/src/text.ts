const LINE_FEED = 0x0a;

/** A problem in a line of a file that a user wrote. The message begins with `file:line`. */
export class InvalidText extends Error {
  constructor(
    file: string,
    line: number,
    readonly problem: string,
  ) {
    super(`${file}:${line}: ${problem}`);
  }
}

/**
 * Converts the bytes of a user's file or input to text, without a leading byte order mark. Throws InvalidText unless they
 * are UTF-8 text, because a replaced or guessed character would change a password or a record.
 */
export function decodeText(bytes: Uint8Array, file: string): string {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  const lines: string[] = [];
  const invalid = (): InvalidText => new InvalidText(file, lines.length + 1, 'not UTF-8 text; save the file as UTF-8');
  // The decoder's error has no position, so it gets one line at a time.
  for (let start = 0, end = 0; start < bytes.length; start = end) {
    end = bytes.indexOf(LINE_FEED, start) + 1 || bytes.length;
    let line: string;
    try {
      line = decoder.decode(bytes.subarray(start, end), { stream: end < bytes.length });
    } catch {
      throw invalid();
    }
    if (line.includes('\0')) throw invalid();
    lines.push(line);
  }
  return lines.join('');
}
