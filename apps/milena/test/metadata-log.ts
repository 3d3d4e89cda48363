import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeMetadataRecord, type MetadataRecord } from '@milena/metadata';
import { offset, timestampMs } from '@milena/model';
import { encodeBatch, encodeControlBatch } from '@milena/record-batch';

/** Default timestamp of a batch. */
export const WRITTEN = Date.parse('2026-11-22T07:00:00Z');

/** The base offset, timestamp and trace context of a batch. */
export interface BatchPlace {
  readonly at: number;
  readonly time?: number;
  readonly traceparent?: string;
}

/** A batch of metadata records, in epoch 2. */
export function batch({ at, time = WRITTEN, traceparent }: BatchPlace, ...records: readonly MetadataRecord[]): Buffer {
  const headers = traceparent === undefined ? [] : [{ key: 'traceparent', value: Buffer.from(traceparent) }];
  return encodeBatch({
    ...place(at, time),
    records: records.map((record) => ({ value: encodeMetadataRecord(record), headers })),
  });
}

/** Encodes a snapshot whose last contained record has the timestamp `time`. */
export function snapshot(time: number, ...records: readonly MetadataRecord[]): Buffer {
  const lastContainedLogTimestamp = timestampMs(time);
  return Buffer.concat([
    encodeControlBatch({ ...place(0, time), records: [{ type: 'snapshot-header', lastContainedLogTimestamp }] }),
    batch({ at: 1, time }, ...records),
    encodeControlBatch({ ...place(1 + records.length, time), records: [{ type: 'snapshot-footer' }] }),
  ]);
}

function place(at: number, time: number) {
  return { baseOffset: offset(at), partitionLeaderEpoch: 2, timestamp: timestampMs(time) };
}

/** A TopicRecord whose id is derived from the name. */
export function topic(name: string): MetadataRecord {
  return { type: 'TopicRecord', name, topicId: topicId(name) };
}

/** Derives a topic id from a name of at most 21 letters and digits. */
export function topicId(name: string): string {
  return `${name.padEnd(21, '0')}A`;
}

/** A metadata log in a new temporary directory. */
export class TemporaryMetadataLog {
  readonly path = mkdtempSync(join(tmpdir(), 'milena-log-'));
  readonly #files = join(this.path, '__cluster_metadata-0');

  constructor() {
    mkdirSync(this.#files);
  }

  /** Appends to the segment with base offset `first`. */
  append(first: number, ...bytes: readonly Buffer[]): void {
    appendFileSync(join(this.#files, `${String(first).padStart(20, '0')}.log`), Buffer.concat(bytes));
  }

  /** Adds a snapshot with end offset `end`. */
  addSnapshot(end: number, bytes: Buffer): void {
    appendFileSync(join(this.#files, `${String(end).padStart(20, '0')}-0000000002.checkpoint`), bytes);
  }

  /**
   * Replaces the log with a snapshot with end offset `end`, as a replica does when it fetches a snapshot from its
   * leader.
   */
  replace(end: number, bytes: Buffer): void {
    const before = readdirSync(this.#files);
    this.addSnapshot(end, bytes);
    this.append(end);
    for (const name of before) rmSync(join(this.#files, name));
  }

  remove(): void {
    rmSync(this.path, { recursive: true });
  }
}
