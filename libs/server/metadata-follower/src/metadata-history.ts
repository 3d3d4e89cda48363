import {
  createDelta,
  createSnapshotDelta,
  decodeMetadataRecord,
  emptyImage,
  type MetadataDelta,
  type MetadataImage,
  type MetadataRecord,
  UnsupportedMetadataRecord,
} from '@milena/metadata';
import { addOffset, type TimestampMs } from '@milena/model';
import type { Disk } from '@milena/platform';
import { storedRecords, type StoredRecord } from '@milena/raft-driver';

/** One decoded record of a metadata log, for display by tools. */
export interface HistoryRecord {
  readonly offset: number;
  /** First offset of its batch: the records of one batch were written together. */
  readonly batchOffset: number;
  readonly epoch: number;
  readonly timestamp: number;
  readonly type: string;
  /** The fields of the record, by name. */
  readonly fields: Readonly<Record<string, unknown>>;
  /** The metadata record itself; absent for a Raft control record or an unsupported record type. */
  readonly record?: MetadataRecord;
  /** The W3C traceparent of the request that caused the record. */
  readonly traceparent?: string;
  /** The snapshot that contains the record, as `end offset-epoch`. `offset` is then relative to the snapshot file. */
  readonly snapshot?: string;
}

/** The decoded records of a metadata log on disk, from offset `from`. See `storedRecords` for the valid paths. */
export function* metadataHistory(disk: Disk, path: string, from = 0): Generator<HistoryRecord> {
  for (const stored of storedRecords(disk, path, from)) yield historyRecord(stored);
}

/** Decodes a stored record for display. */
export function historyRecord(stored: StoredRecord): HistoryRecord {
  const { offset: at, batchOffset, epoch, timestamp, traceparent, snapshot } = stored;
  const { record, said: decoded } = content(stored);
  const { type, ...fields } = decoded;
  return {
    offset: at,
    batchOffset,
    epoch,
    timestamp,
    type,
    fields,
    ...(record === undefined ? {} : { record }),
    ...(traceparent === undefined ? {} : { traceparent }),
    ...(snapshot === undefined ? {} : { snapshot: `${snapshot.offset}-${snapshot.epoch}` }),
  };
}

function content({ content: stored }: StoredRecord): { record?: MetadataRecord; said: { readonly type: string } } {
  if (!Buffer.isBuffer(stored)) return { said: stored };
  try {
    const record = decodeMetadataRecord(stored);
    return { record, said: record };
  } catch (error) {
    if (!(error instanceof UnsupportedMetadataRecord)) throw error;
    const { typeId, version } = error;
    return { said: { type: 'unsupported', ...{ typeId, version } } };
  }
}

/** The cluster metadata at one point in its history. */
export interface MetadataMoment {
  readonly image: MetadataImage;
  /** Timestamp of the last batch in the image; undefined if it contains none. */
  readonly timestamp: TimestampMs | undefined;
}

/** The point up to which the metadata log is replayed: an offset (inclusive), or a time in ms since the Unix epoch. */
export type HistoryPoint = { readonly offset: number } | { readonly timestamp: number };

/**
 * Replays a metadata log on disk up to a point and returns the image. Only complete batches are replayed. Throws
 * UnreadableMetadataLog, UnsupportedMetadataRecord, or RangeError if the log no longer reaches back to that point.
 */
export function metadataAt(disk: Disk, path: string, point: HistoryPoint): MetadataMoment {
  let delta: MetadataDelta | undefined;
  let timestamp: TimestampMs | undefined;
  for (const stored of storedRecords(disk, path)) {
    if (stored.snapshot === undefined ? isBeyond(stored, point) : isSnapshotBeyond(stored, point)) {
      if (stored.snapshot === undefined) break;
      throw new RangeError(
        `the metadata log no longer reaches back to that point: it starts with a snapshot at offset ${stored.snapshot.offset}`,
      );
    }
    delta ??= deltaFrom(stored);
    if (Buffer.isBuffer(stored.content)) {
      const record = decodeMetadataRecord(stored.content);
      if (stored.snapshot === undefined) delta.replay(record, stored.offset, stored.epoch);
      else delta.load(record);
    }
    timestamp = stored.timestamp;
  }
  return { image: (delta ?? createDelta(emptyImage)).apply().settled, timestamp };
}

/** The delta to replay into, given the first record: a snapshot delta if the log starts with a snapshot. */
function deltaFrom({ snapshot }: StoredRecord): MetadataDelta {
  if (snapshot === undefined) return createDelta(emptyImage);
  return createSnapshotDelta(emptyImage, { offset: addOffset(snapshot.offset, -1), epoch: snapshot.epoch });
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
