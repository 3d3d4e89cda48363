import { decodeMetadataRecord, UnsupportedMetadataRecord, type MetadataRecord } from '@milena/metadata';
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
  const { record, decoded } = content(stored);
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

function content({ content: stored }: StoredRecord): { record?: MetadataRecord; decoded: { readonly type: string } } {
  if (!Buffer.isBuffer(stored)) return { decoded: stored };
  try {
    const record = decodeMetadataRecord(stored);
    return { record, decoded: record };
  } catch (error) {
    if (!(error instanceof UnsupportedMetadataRecord)) throw error;
    const decoded = { type: 'unsupported', typeId: error.typeId, version: error.version };
    return { decoded };
  }
}
