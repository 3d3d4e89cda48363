import type { Disk } from '@milena/platform';
import { parentDirectory, readTextFile, replaceFile } from './small-file';

/**
 * Name of the clean shutdown marker. It is written last and means that the log directory needs no recovery (KAFKA-1096,
 * KIP-966).
 */
export const CLEAN_SHUTDOWN_FILE = '.kafka_cleanshutdown';

/** The contents of the clean shutdown marker. */
export interface CleanShutdown {
  /** Broker epoch at shutdown, sent with the next registration. Undefined if the marker contains none. */
  readonly brokerEpoch: number | undefined;
}

/**
 * Reads the clean shutdown marker and deletes it durably, so that a later crash is detected. Undefined if there is no
 * marker.
 */
export async function takeCleanShutdown(disk: Disk, path: string): Promise<CleanShutdown | undefined> {
  const text = readTextFile(disk, path);
  if (text === undefined) return undefined;
  disk.removeFile(path);
  await disk.fsyncDirectory(parentDirectory(path));
  return { brokerEpoch: brokerEpochIn(text) };
}

function brokerEpochIn(text: string): number | undefined {
  const match = /"brokerEpoch"\s*:\s*(\d{1,16})/.exec(text);
  const epoch = Number(match?.[1]);
  return match !== null && Number.isSafeInteger(epoch) ? epoch : undefined;
}

/** Writes the clean shutdown marker durably. */
export async function writeCleanShutdown(disk: Disk, path: string, brokerEpoch: number | undefined): Promise<void> {
  await replaceFile(disk, path, JSON.stringify({ version: 0, brokerEpoch: brokerEpoch ?? -1 }));
}
