// What a broker's log directories show about the key hash of the internal topics (decision 75).
import { ByteReader, unlessMalformed } from '@milena/bytes';
import { groupPartition } from '@milena/model';
import { TimeSlicer, type Platform } from '@milena/platform';
import { BATCH_HEADER_BYTES, decodeRecords, readBatchHeader, verifyCrc, type BatchView } from '@milena/record-batch';

/** Only builds with the legacy hash wrote this file, but no later one deleted it. */
const BOOT_MARKER_FILE = '.milena_boot';
/** Only builds with Kafka's hash write such files into a partition directory. */
const LATER_MARKER_SUFFIX = '.must-not-be.deleted';
/** No coordinator writes a larger batch. */
const BATCH_BYTES_MAX = 64 * 1024 * 1024;

/** The log directories of a broker that has not opened them yet. */
export interface LocalLogs {
  readonly platform: Pick<Platform, 'disk' | 'clock' | 'timers'>;
  readonly dirs: readonly string[];
}

/** Whether a build with the legacy hash has ever run on the directories. */
export function hasRunEarlyBuild({ platform, dirs }: LocalLogs): boolean {
  return dirs.some((dir) => platform.disk.exists(`${dir}/${BOOT_MARKER_FILE}`));
}

/**
 * Whether the legacy hash is still in use, given that an early build has run. A later build may have run since, and
 * Apache Kafka before, so the newest record that only one of the hashes puts in its partition decides.
 */
export async function isLastWrittenWithLegacyHash(
  { platform, dirs }: LocalLogs,
  partitionCounts: ReadonlyMap<string, number>,
): Promise<boolean> {
  const slicer = new TimeSlicer(platform);
  let newest = { timeMs: -Infinity, isLegacy: true };
  for (const { path, partition, partitionCount } of replicasIn(dirs, partitionCounts)) {
    const names = platform.disk.list(path);
    if (names.some((name) => name.endsWith(LATER_MARKER_SUFFIX))) return false;
    for (const name of names.filter((each) => each.endsWith('.log'))) {
      for (const batch of batchesIn(platform.disk, `${path}/${name}`)) {
        const timeMs = batch.header.maxTimestamp;
        for (const key of timeMs > newest.timeMs ? keysOf(batch) : []) {
          const fits = (hasLegacyKeyHash: boolean): boolean =>
            groupPartition(key, { partitionCount, hasLegacyKeyHash }) === partition;
          if (fits(true) !== fits(false)) newest = { timeMs, isLegacy: fits(true) };
        }
        if (slicer.isDue()) await slicer.pause();
      }
    }
  }
  return newest.isLegacy;
}

function* replicasIn(dirs: readonly string[], partitionCounts: ReadonlyMap<string, number>) {
  for (const [topic, partitionCount] of partitionCounts)
    for (let partition = 0; partition < partitionCount; partition++)
      for (const dir of dirs) yield { path: `${dir}/${topic}-${partition}`, partition, partitionCount };
}

/** Reads a segment up to its first incomplete or corrupt batch. */
function* batchesIn(disk: Platform['disk'], path: string): Iterable<BatchView> {
  const file = disk.open(path, { readOnly: true });
  try {
    const head = Buffer.alloc(BATCH_HEADER_BYTES);
    for (let position = 0; file.pread(head, position) === head.length;) {
      const header = unlessMalformed(() => readBatchHeader(head));
      if (header === undefined || header.sizeInBytes > BATCH_BYTES_MAX) return;
      const bytes = Buffer.alloc(header.sizeInBytes);
      if (file.pread(bytes, position) < bytes.length || !verifyCrc(bytes)) return;
      yield { header, bytes };
      position += bytes.length;
    }
  } finally {
    file.close();
  }
}

/** The group or transactional ids, which follow the version of each key. A tombstone may be for a key of either hash. */
function keysOf({ header, bytes }: BatchView): readonly string[] {
  if (header.isControl || header.compression !== 'none') return [];
  const read = (): readonly string[] =>
    decodeRecords(bytes).flatMap(({ key, value }) => {
      if (key === null || value === null) return [];
      const reader = new ByteReader(key);
      reader.int16();
      return reader.bytes(reader.uint16()).toString();
    });
  return unlessMalformed(read) ?? [];
}
