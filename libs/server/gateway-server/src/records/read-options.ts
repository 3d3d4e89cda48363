import type { AdminRequest } from '@milena/admin-api';
import { brokerRecordRpcs, type Plain } from '@milena/cluster-protocol';
import { offset, type Offset } from '@milena/model';
import { IsolationLevel, type RecordService } from '@milena/proto/admin/record';
import type { LogRange } from '@milena/proto/broker/broker_records';
import { requestedMs } from '../requests/timestamp-field';
import { type LeaderRequestOf } from './topic-leaders';

/** Size of one read from a broker. What does not fit in a page is read again for the next page, so it is small. */
export const READ_BYTES = 256 * 1024;

type ReadFields = Pick<AdminRequest<typeof RecordService, 'listRecords'>, 'start' | 'isolationLevel'>;

/** Where reading starts in a partition. Exactly one field is set. */
export interface StartPosition {
  readonly offset?: number;
  /** Milliseconds since the Unix epoch. */
  readonly timestamp?: number;
  /** Distance from the end of the log, in offsets. */
  readonly newest?: number;
}

/** The validated fields that all reads of records have. */
export interface ReadOptions {
  readonly start: StartPosition;
  readonly readCommitted: boolean;
}

/** Reads the start position and the isolation level of a request. */
export function readOptions({ start, isolationLevel }: ReadFields, defaultStart: StartPosition): ReadOptions {
  const readCommitted = isolationLevel !== IsolationLevel.READ_UNCOMMITTED;
  return { start: requestedPosition(start) ?? defaultStart, readCommitted };
}

/** Reads a RecordPosition; undefined if none is set. */
export function requestedPosition(field: ReadFields['start']): StartPosition | undefined {
  const position = field?.position;
  if (position?.case === undefined) return undefined;
  return position.case === 'time'
    ? { timestamp: requestedMs(position.value) }
    : { [position.case]: Number(position.value) };
}

/** Resolves a start position to an offset within the log. `range` must have been looked up with its timestamp. */
export function startOffset(position: StartPosition, { start, end, atTimestamp }: Plain<LogRange>): Offset {
  const wanted = position.offset ?? (position.newest === undefined ? atTimestamp : end - position.newest);
  return offset(Math.max(start, Math.min(wanted, end)));
}

/** The request for the next batches of partitions. */
export function nextBatches(
  readCommitted: boolean,
  nextOffset: (partition: number) => number,
  maxBytes = READ_BYTES,
): LeaderRequestOf<typeof brokerRecordRpcs.readBatches> {
  return {
    rpc: brokerRecordRpcs.readBatches,
    request: (partitions, access) => ({
      access,
      offsets: partitions.map((partition) => ({ partition, offset: offset(nextOffset(partition)) })),
      readCommitted,
      maxBytes,
    }),
  };
}
