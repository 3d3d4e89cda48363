import { compareLogEnds } from '@milena/model';
import { METADATA_VERSION_FEATURE, type MetadataImage } from '@milena/metadata';
import { metadataAt } from '@milena/metadata-history';
import type { Disk } from '@milena/platform';
import { metadataDir } from '@milena/raft-driver';
import { ADOPTION_FILE, KEPT_DIRECTORY, readAdoption } from '../node/kept-files';

/** Returns the path of Milena's metadata log in a log directory; undefined if the log there is Kafka's, or there is none. */
export function milenaLog(disk: Disk, directory: string): string | undefined {
  const path = metadataDir(directory);
  if (!disk.exists(path) || !disk.exists(`${directory}/${KEPT_DIRECTORY}/${ADOPTION_FILE}`)) return undefined;
  return !readAdoption(disk, directory).hadMetadataLog || disk.exists(keptKafkaLog(directory)) ? path : undefined;
}

/** Returns the path at which the adoption keeps Kafka's metadata log. */
export function keptKafkaLog(directory: string): string {
  return metadataDir(`${directory}/${KEPT_DIRECTORY}`);
}

/** A metadata log of Milena, replayed to its end. */
export interface ReplayedLog {
  readonly path: string;
  readonly image: MetadataImage;
}

/**
 * Replays the most complete of Milena's metadata logs at `paths`: the one that a Raft election would choose. Returns
 * undefined if Milena has never run with any of them. Throws UnreadableMetadataLog.
 */
export function latestLog(disk: Disk, paths: readonly (string | undefined)[]): ReplayedLog | undefined {
  let latest: ReplayedLog | undefined;
  for (const path of paths) {
    if (path === undefined || !disk.list(path).some((name) => name.endsWith('.log'))) continue;
    const { image } = metadataAt(disk, path, { offset: Infinity });
    // A log that has not received the adopted snapshot would look like a cluster whose topics were all deleted.
    if (image.featureLevel(METADATA_VERSION_FEATURE) === 0) continue;
    if (latest === undefined || compareLogEnds(image.provenance, latest.image.provenance) > 0) latest = { path, image };
  }
  return latest;
}
