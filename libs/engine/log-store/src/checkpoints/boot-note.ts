import type { Uuid } from '@milena/model';
import type { Disk, Logger } from '@milena/platform';
import { readTextFile } from './small-file';

/**
 * Says of which lives of the broker a log directory has all they were to keep. A killed process loses nothing that it wrote,
 * because the page cache outlives it, until the machine goes down: the note names the boot, and is never synced, because it
 * means nothing after it.
 */
export const BOOT_NOTE_FILE = '.milena_boot';
/** Lives that are noted: of those only the last can be registered whose answer came to nobody. */
const LIVES_MAX = 16;
/** Room for all of them, and less than a page: a process that is killed has written all of it or nothing. */
const NOTE_BYTES = 640;

/** Former lives of a broker of which nothing is lost. */
export interface FormerLives {
  /** Broker epoch at the last orderly stop (KIP-966); undefined when there was none, or records may be gone since. */
  readonly brokerEpoch: number | undefined;
  /** Those that began since the machine went up, the newest last. */
  readonly incarnationIds: readonly Uuid[];
}

/** No life is known of which nothing is lost. */
export const NO_FORMER_LIVES: FormerLives = { brokerEpoch: undefined, incarnationIds: [] };

/**
 * Writes the note over the one before, which takes no room: a broker whose disk is full is started again and again. An I/O
 * error only has the next start be distrusted.
 */
export function writeBootNote(
  { disk, path: folder, logger }: { readonly disk: Disk; readonly path: string; readonly logger: Logger },
  { brokerEpoch = -1, incarnationIds }: FormerLives,
): void {
  const path = `${folder}/${BOOT_NOTE_FILE}`;
  // The boot stands last, so that a write that fails half-way cannot give the lives of another boot to this one.
  const note = { version: 0, brokerEpoch, incarnationIds: incarnationIds.slice(-LIVES_MAX), bootId: disk.bootId() };
  const bytes = Buffer.from(JSON.stringify(note).padEnd(NOTE_BYTES));
  try {
    const file = disk.open(path, { create: true });
    try {
      file.pwrite(bytes, 0);
      if (file.size() > bytes.length) file.truncate(bytes.length);
    } finally {
      file.close();
    }
  } catch (error) {
    logger.warn('the life of the broker is not noted', { path, error });
  }
}

/** What was noted since the machine went up. */
export function readBootNote(disk: Disk, folder: string): FormerLives {
  const text = readTextFile(disk, `${folder}/${BOOT_NOTE_FILE}`);
  const note = text === undefined ? undefined : parsed(text);
  if (note?.['bootId'] !== disk.bootId()) return NO_FORMER_LIVES;
  const { brokerEpoch, incarnationIds } = note;
  return {
    brokerEpoch: Number.isSafeInteger(brokerEpoch) && Number(brokerEpoch) >= 0 ? Number(brokerEpoch) : undefined,
    incarnationIds: Array.isArray(incarnationIds) ? incarnationIds.filter((id) => typeof id === 'string') : [],
  };
}

function parsed(text: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? { ...value } : undefined;
  } catch {
    return undefined;
  }
}
