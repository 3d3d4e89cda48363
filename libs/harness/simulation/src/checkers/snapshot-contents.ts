import { crc32c, MalformedInput } from '@milena/bytes';
import { encodeMetadataRecord, imageRecords, type MetadataImage } from '@milena/metadata';
import type { CommittedBatch } from '@milena/raft-driver';
import { readSnapshot, snapshotNamed, type StoredSnapshot } from '../read-snapshot';
import type { World } from '../world';

/** Number of recent committed batches retained. In a run of seconds, no snapshot is older than these. */
const BATCHES_MAX = 4000;

/** The expected contents of a snapshot that ends at a given offset. */
interface Expected {
  readonly epoch: number;
  readonly timestamp: number;
  readonly image: MetadataImage;
  /** Digest of the image's records, computed on first use. */
  digest?: string;
}

/**
 * Checks R8: a snapshot with end offset o contains exactly the state of the committed records before o, and has the
 * epoch and timestamp of the last of them. Each snapshot, generated or fetched, is checked when it is renamed to its
 * final name, and the remaining ones again at the end of the run.
 */
export class SnapshotContents {
  /** Expected snapshots, by the end offset of a committed batch. */
  readonly #expected = new Map<number, Expected>();
  #checked = 0;

  constructor(private readonly world: World) {}

  /** Number of snapshots checked so far. */
  get checked(): number {
    return this.#checked;
  }

  /** Records a newly committed batch and the resulting image. */
  committed({ lastOffset, epoch, timestamp }: CommittedBatch, image: MetadataImage): void {
    this.#expected.set(lastOffset + 1, { epoch, timestamp, image });
    if (this.#expected.size > BATCHES_MAX) this.#expected.delete(this.#expected.keys().next().value as number);
  }

  /** Checks the content of a file that has, or is about to get, the snapshot file name `path`. */
  check(host: string, path: string, content: Buffer): void {
    const named = snapshotNamed(path);
    if (named === undefined || named.endOffset === 0) return;
    this.#checked += 1;
    const what = `${host}: ${path.slice(path.lastIndexOf('/') + 1)}`;
    const found = this.#read(what, content);
    const expected = this.#expected.get(named.endOffset);
    if (found === undefined) return;
    if (expected === undefined) return this.#report(what, 'does not end at a committed batch');
    if (expected.epoch !== named.epoch || found.timestamp !== expected.timestamp) {
      const { epoch, timestamp } = expected;
      const text = `has epoch ${named.epoch} and time ${found.timestamp}, but its last record has ${epoch} and ${timestamp}`;
      return this.#report(what, text);
    }
    if (expected.image.openTransaction !== undefined) return this.#report(what, 'ends inside a transaction');
    expected.digest ??= digestOf([...imageRecords(expected.image)].map(encodeMetadataRecord));
    const digest = digestOf(found.values);
    if (digest !== expected.digest) this.#report(what, `holds ${digest}, the log says ${expected.digest}`);
  }

  #read(what: string, content: Buffer): StoredSnapshot | undefined {
    try {
      return readSnapshot(content);
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
      this.#report(what, `cannot be read: ${error.message}`);
      return undefined;
    }
  }

  #report(what: string, text: string): void {
    this.world.report('R8 snapshot', `${what} ${text}`);
  }
}

function digestOf(records: readonly Uint8Array[]): string {
  return `${records.length} records, ${crc32c(Buffer.concat(records)).toString(16)}`;
}
