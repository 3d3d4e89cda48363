import { MalformedInput } from '@milena/bytes';

const VERSION = '0';

/** Formats a checkpoint file as Kafka does: the version (0), the number of entries, then one line per entry. */
export function formatCheckpoint(lines: readonly string[]): string {
  return `${[VERSION, String(lines.length), ...lines].join('\n')}\n`;
}

/** Returns the entry lines of a checkpoint file. Throws MalformedInput if the version or the entry count is wrong. */
export function parseCheckpoint(text: string): readonly string[] {
  const [version, count, ...lines] = text.split('\n');
  if (version !== VERSION) throw new MalformedInput(`unsupported checkpoint version ${JSON.stringify(version)}`);
  while (lines.at(-1) === '') lines.pop();
  if (count !== String(lines.length))
    throw new MalformedInput(`checkpoint declares ${count} entries but contains ${lines.length}`);
  return lines;
}

/** Parses a non-negative decimal integer in a checkpoint file. Throws MalformedInput. */
export function parseCheckpointNumber(text: string | undefined): number {
  if (text === undefined || !/^\d{1,16}$/.test(text)) throw new MalformedInput(`not a number: ${JSON.stringify(text)}`);
  const value = Number(text);
  if (!Number.isSafeInteger(value)) throw new MalformedInput(`number out of range: ${text}`);
  return value;
}
