import type { Uuid } from '@milena/model';
import type { Disk, Logger } from '@milena/platform';
import { readTextFile } from './small-file';

/**
 * Name of the boot marker, which records the broker incarnations whose writes are all still in this log directory. A
 * killed process loses no writes, because the page cache survives until the machine goes down. The marker therefore
 * contains the boot id. It is never fsynced, because it is meaningless after a reboot.
 */
export const BOOT_MARKER_FILE = '.milena_boot';
/**
 * Maximum number of incarnations in the boot marker. Only recent ones can have a registration whose response was lost.
 */
const INCARNATIONS_MAX = 16;
/**
 * Fixed size of the boot marker. It fits `INCARNATIONS_MAX` ids and is less than a page, so a killed process writes all or
 * nothing.
 */
const MARKER_BYTES = 640;

/** The earlier incarnations of a broker that have lost none of their writes. */
export interface IntactIncarnations {
  /**
   * Broker epoch at the last clean shutdown (KIP-966). Undefined if there was none, or if records may have been lost
   * since.
   */
  readonly brokerEpoch: number | undefined;
  /** Ids of the incarnations that started since the machine booted, newest last. */
  readonly incarnationIds: readonly Uuid[];
}

/** The value used when no earlier incarnation of the broker is known to be free of data loss. */
export const NO_INTACT_INCARNATIONS: IntactIncarnations = { brokerEpoch: undefined, incarnationIds: [] };

/**
 * Overwrites the boot marker in place. This needs no free space, so a broker with a full disk can restart repeatedly.
 * An I/O error is only logged: the next start then assumes that writes may have been lost.
 */
export function writeBootMarker(
  { disk, path: dir, logger }: { readonly disk: Disk; readonly path: string; readonly logger: Logger },
  { brokerEpoch = -1, incarnationIds }: IntactIncarnations,
): void {
  const path = `${dir}/${BOOT_MARKER_FILE}`;
  // The boot id comes last, so that a partial write cannot attribute another boot's incarnations to this boot.
  const note = {
    version: 0,
    brokerEpoch,
    incarnationIds: incarnationIds.slice(-INCARNATIONS_MAX),
    bootId: disk.bootId(),
  };
  const bytes = Buffer.from(JSON.stringify(note).padEnd(MARKER_BYTES));
  try {
    const file = disk.open(path, { create: true });
    try {
      file.pwrite(bytes, 0);
      if (file.size() > bytes.length) file.truncate(bytes.length);
    } finally {
      file.close();
    }
  } catch (error) {
    logger.warn(
      'failed to write boot marker; continuing, but after a crash the next start assumes that writes were lost',
      { path, error },
    );
  }
}

/** Reads the boot marker. Returns no incarnations if the marker is missing, corrupt or from an earlier boot. */
export function readBootMarker(disk: Disk, dir: string): IntactIncarnations {
  const text = readTextFile(disk, `${dir}/${BOOT_MARKER_FILE}`);
  const note = text === undefined ? undefined : parsed(text);
  if (note?.['bootId'] !== disk.bootId()) return NO_INTACT_INCARNATIONS;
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
