import { MalformedInput } from '@milena/bytes';
import {
  decodeMetadataRecord,
  METADATA_VERSION_FEATURE,
  METADATA_VERSION_MIN,
  UnsupportedMetadataRecord,
} from '@milena/metadata';
import { DiskError, type Disk } from '@milena/platform';
import { metadataDir, storedRecords, UnreadableMetadataLog, UnusableLogDirectory } from '@milena/raft-driver';

/**
 * Throws `UnusableLogDirectory` if the metadata log in `logDir` has a metadata.version below the supported range. Only
 * reads. The level never decreases, so the first supported level ends the search, usually in the first batch.
 */
export function checkMetadataVersion(disk: Disk, logDir: string): void {
  const dir = metadataDir(logDir);
  let highest = 0;
  for (const name of disk.list(dir).filter((each) => /\.(log|checkpoint)$/.test(each))) {
    for (const level of metadataVersions(disk, `${dir}/${name}`)) {
      if (level >= METADATA_VERSION_MIN) return;
      highest = Math.max(highest, level);
    }
  }
  if (highest === 0) return;
  throw new UnusableLogDirectory(
    `the metadata log in ${logDir} has metadata.version ${highest}, but this version needs at least ${METADATA_VERSION_MIN}. ` +
      `No file was changed. Start the version that wrote the log, and run \`milena features upgrade metadata.version=${METADATA_VERSION_MIN}\``,
  );
}

/** The levels that a segment or snapshot sets, as far as it is readable. Log recovery handles the unreadable rest. */
function* metadataVersions(disk: Disk, path: string): Generator<number> {
  try {
    for (const { content } of storedRecords(disk, path)) {
      const record = Buffer.isBuffer(content) ? decodeMetadataRecord(content) : undefined;
      if (record?.type === 'FeatureLevelRecord' && record.name === METADATA_VERSION_FEATURE) yield record.featureLevel;
    }
  } catch (error) {
    const unreadable = [UnreadableMetadataLog, MalformedInput, UnsupportedMetadataRecord, DiskError];
    if (!unreadable.some((type) => error instanceof type)) throw error;
  }
}
