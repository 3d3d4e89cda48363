import { MalformedInput } from '@milena/bytes';
import type { LogEntry } from '@milena/coordinator';
import type { Logger } from '@milena/platform';

/** Reads records; one that makes no sense is logged and left out, because everything else must go on. */
export function decodeEntries<Entry extends LogEntry, Decoded>(
  entries: readonly Entry[],
  decode: (entry: Entry) => Decoded,
  logger: Logger,
): readonly Decoded[] {
  return entries.flatMap((entry) => {
    try {
      return [decode(entry)];
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
      const logged: LogEntry = entry;
      const key = 'key' in logged ? logged.key.toString('hex') : undefined;
      logger.error('record of a coordinator cannot be read', { key, error });
      return [];
    }
  });
}
