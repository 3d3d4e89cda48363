import { MalformedInput } from '@milena/bytes';
import type { LogEntry } from '@milena/model';
import type { Logger } from '@milena/platform';

/** Decodes records. A malformed record is logged and skipped, so that the coordinator can still load the rest. */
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
      logger.error('failed to decode coordinator record; skipping it', { key, error });
      return [];
    }
  });
}
