// The markers `segment-<offset>.must-not-be.deleted` (see the README). One without a log file proves that something else has
// deleted the segment. An offset gap or a first segment above the log start offset proves nothing.
import { offset, type Offset } from '@milena/model';
import { DiskError, type Disk } from '@milena/platform';

/**
 * The suffix of markers that become wrong when another program changes the log. Apache Kafka, and a version of Milena that
 * does not maintain them, delete every `.deleted` file when they load the partition.
 */
export const OWN_MARKER_SUFFIX = '.must-not-be.deleted';

/** A partition directory, as in `PartitionLogOptions`. */
interface Place {
  readonly disk: Disk;
  readonly dir: string;
  readonly isCheckpointed?: boolean;
}

function pathOf({ dir }: Place, base: Offset): string {
  return `${dir}/segment-${base}${OWN_MARKER_SUFFIX}`;
}

/** Returns the base offsets of the segments that have a marker among the file names. */
export function markedSegments(names: readonly string[]): readonly Offset[] {
  return names
    .map((name) => Number(/^segment-(\d{1,16})\./.exec(name)?.[1]))
    .filter((base) => Number.isSafeInteger(base))
    .map((base) => offset(base));
}

/** Creates the marker of a segment of a data partition. After a failure, the segment has none until the next start. */
export function markSegment(place: Place, base: Offset): void {
  const path = pathOf(place, base);
  try {
    if (place.isCheckpointed === true && !place.disk.exists(path)) place.disk.open(path, { create: true }).close();
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
  }
}

/** Removes the marker of a segment whose log file is about to be renamed or deleted. Throws DiskError. */
export function unmarkSegment(place: Place, base: Offset): void {
  const path = pathOf(place, base);
  if (place.disk.exists(path)) place.disk.removeFile(path);
}
