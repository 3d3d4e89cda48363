import type { Record as KafkaRecord } from '@milena/proto/admin/record';
import { escapeHidden, formatHex } from '../../../format/bytes';

const PREVIEW_CHARACTERS = 200;
const PREVIEW_BYTES = 48;

/** A key, a value or the value of a header: text, bytes, or undefined for null. */
export type RecordData = string | Uint8Array | undefined;

/** Identifies a record in its topic, e.g. `2:1500`. */
export function positionOf({ partitionIndex, offset }: Pick<KafkaRecord, 'partitionIndex' | 'offset'>): string {
  return `${partitionIndex}:${offset}`;
}

/** The beginning of text, or of bytes in hex. */
export function preview(data: string | Uint8Array): string {
  const isText = typeof data === 'string';
  const start = isText ? escapeHidden(data.slice(0, PREVIEW_CHARACTERS)) : formatHex(data.subarray(0, PREVIEW_BYTES));
  return data.length > (isText ? PREVIEW_CHARACTERS : PREVIEW_BYTES) ? `${start}…` : start;
}

/** Whether `data` is only the beginning of a key or value, given the record's `key_size_bytes` or `value_size_bytes`. */
export function isTruncated(data: RecordData, completeBytes: number): boolean {
  if (data === undefined || completeBytes === 0) return false;
  return (typeof data === 'string' ? new TextEncoder().encode(data) : data).length < completeBytes;
}
