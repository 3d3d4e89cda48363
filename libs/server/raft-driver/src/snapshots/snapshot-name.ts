import { offset, type OffsetAndEpoch } from '@milena/model';

export interface SnapshotFileName {
  readonly id: OffsetAndEpoch;
  /**
   * `complete`: usable. `partial`: was being written or fetched when the node died. `deleted`: Kafka was deleting it.
   */
  readonly kind: 'complete' | 'partial' | 'deleted';
}

const NAME = /^(\d{20})-(\d{10})(?:-\d+)?\.checkpoint(\.part|\.deleted)?$/;

/** Returns Kafka's file name for a complete snapshot: `<end offset>-<epoch>.checkpoint`, zero-padded. */
export function snapshotFileName(id: OffsetAndEpoch): string {
  return `${String(id.offset).padStart(20, '0')}-${String(id.epoch).padStart(10, '0')}.checkpoint`;
}

/**
 * Returns a snapshot's temporary file name. It depends on `origin`, because one id may be written and fetched at once.
 */
export function partialSnapshotFileName(id: OffsetAndEpoch, origin: 'made' | 'received'): string {
  return snapshotFileName(id).replace('.', `-${origin === 'made' ? 1 : 2}.`) + '.part';
}

/** Whether `path` is the temporary name of a snapshot that this node is writing. */
export function isMadeSnapshot(path: string): boolean {
  return path.endsWith('-1.checkpoint.part');
}

/** Parses a snapshot file name, including the names that Kafka creates; undefined for any other file. */
export function parseSnapshotFileName(name: string): SnapshotFileName | undefined {
  const match = NAME.exec(name);
  if (match === null) return undefined;
  const endOffset = Number(match[1]);
  const epoch = Number(match[2]);
  if (!Number.isSafeInteger(endOffset) || epoch > 0x7fffffff) return undefined;
  const kind = match[3] === undefined ? 'complete' : match[3] === '.part' ? 'partial' : 'deleted';
  return { id: { offset: offset(endOffset), epoch }, kind };
}

/** Whether two snapshot ids are equal. */
export function isSameSnapshot(left: OffsetAndEpoch | undefined, right: OffsetAndEpoch | undefined): boolean {
  return left?.offset === right?.offset && left?.epoch === right?.epoch;
}
