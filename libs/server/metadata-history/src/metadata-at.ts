import {
  createDelta,
  createSnapshotDelta,
  decodeMetadataRecord,
  emptyImage,
  type MetadataDelta,
  type MetadataImage,
} from '@milena/metadata';
import { addOffset, runAtOnce, type Steps, type TimestampMs } from '@milena/model';
import type { Disk } from '@milena/platform';
import { notRetained, storedRecords, type StoredRecord } from '@milena/raft-driver';

/** Log records after which a delta is applied. This bounds the delta's memory and the duration of one step. */
const DELTA_RECORDS_MAX = 2_000;

/** The cluster metadata at one point in its history. */
export interface MetadataMoment {
  readonly image: MetadataImage;
  /** Timestamp of the last batch in the image; undefined if it contains none. */
  readonly timestamp: TimestampMs | undefined;
}

/** The point up to which the metadata log is replayed: an offset (inclusive), or a time in ms since the Unix epoch. */
export type HistoryPoint = { readonly offset: number } | { readonly timestamp: number };

/**
 * Replays a metadata log on disk up to a point and returns the image. Throws UnreadableMetadataLog,
 * UnsupportedMetadataRecord, or RangeError if the log no longer reaches back to that point.
 */
export function metadataAt(disk: Disk, path: string, point: HistoryPoint): MetadataMoment {
  const replay = new Replay(point);
  for (const stored of storedRecords(disk, path)) {
    if (stored.snapshot !== undefined && isSnapshotBeyond(stored, point)) {
      throw new RangeError(notRetained(stored.snapshot.offset).error.message);
    }
    if (!runAtOnce(replay.add(stored))) break;
  }
  return replay.finish();
}

/** Builds the image at a point from the records of a snapshot, if any, and of the log after it. Replays whole batches. */
export class Replay {
  #delta: MetadataDelta = createDelta(emptyImage);
  #pendingCount = 0;
  #last: StoredRecord | undefined;
  #timestamp: TimestampMs | undefined;

  constructor(private readonly point: HistoryPoint) {}

  /** Takes the next record. Returns false if it is beyond the point. Throws UnsupportedMetadataRecord. */
  *add(stored: StoredRecord): Steps<boolean> {
    if (stored.snapshot === undefined && isBeyond(stored, this.point)) return false;
    const { snapshot, content } = stored;
    if (snapshot === undefined) {
      yield* this.#replay(stored);
    } else if (Buffer.isBuffer(content)) {
      this.#delta.load(decodeMetadataRecord(content));
    } else if (content.type === 'snapshot-header') {
      this.#delta = createSnapshotDelta(emptyImage, { offset: addOffset(snapshot.offset, -1), epoch: snapshot.epoch });
      this.#timestamp = content.lastContainedLogTimestamp;
    }
    this.#last = stored;
    return true;
  }

  /** Returns the image, without the records of a metadata transaction that is open at the point. */
  finish(): MetadataMoment {
    return { image: this.#delta.apply().settled, timestamp: this.#timestamp };
  }

  *#replay({ content, offset, batchOffset, epoch, timestamp }: StoredRecord): Steps {
    const record = Buffer.isBuffer(content) ? decodeMetadataRecord(content) : undefined;
    // A metadata transaction must begin in a new delta.
    const needsNewDelta = record?.type === 'BeginTransactionRecord' || this.#last?.snapshot !== undefined;
    if (needsNewDelta || (this.#pendingCount >= DELTA_RECORDS_MAX && offset === batchOffset)) {
      this.#delta = createDelta(this.#delta.apply());
      this.#pendingCount = 0;
    }
    if (record !== undefined) {
      yield* this.#delta.prepare([record]);
      this.#delta.replay(record, offset, epoch);
    }
    this.#pendingCount += 1;
    this.#timestamp = timestamp;
  }
}

function isBeyond({ batchOffset, timestamp }: StoredRecord, point: HistoryPoint): boolean {
  return 'offset' in point ? batchOffset > point.offset : timestamp > point.timestamp;
}

/** Whether the snapshot contains records from after the point. */
function isSnapshotBeyond({ snapshot, content: stored }: StoredRecord, point: HistoryPoint): boolean {
  if ('offset' in point) return snapshot !== undefined && snapshot.offset - 1 > point.offset;
  const isHeader = !Buffer.isBuffer(stored) && stored.type === 'snapshot-header';
  return isHeader && stored.lastContainedLogTimestamp > point.timestamp;
}
