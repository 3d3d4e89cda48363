// A topic that was deleted and restored has every uploaded record at its offset, and every record that was written since.
import { findingOf } from './finding.ts';

/** A record that was acknowledged or read. No two records have the same value. */
export interface TopicRecord {
  partition: number;
  offset: number;
  key: string;
  value: string;
}

export interface RestoredTopic {
  name: string;
  isCompacted: boolean;
  /** The records that were acknowledged before the deletion. */
  deleted: TopicRecord[];
  /** By partition, the offset below which `deleted` is known to have been uploaded. */
  uploadedEnds: number[];
  /** The records that were acknowledged after the deletion. They have other keys than `deleted`. */
  appended: TopicRecord[];
  /** What a consumer has read at the end. */
  read: TopicRecord[];
}

const positionOf = ({ partition, offset }: TopicRecord) => `${partition}@${offset}`;

/** Returns the findings, and how many of the `deleted` records had to be restored. */
export function checkRestoredTopic({ name, isCompacted, deleted, uploadedEnds, appended, read }: RestoredTopic) {
  const valueAt = new Map(read.map((record) => [positionOf(record), record.value]));
  const readValues = new Set(read.map(({ value }) => value));
  // A restore may bring back more than is known to have been uploaded, but that has no gap either.
  const ends = [...uploadedEnds];
  for (const { partition, offset } of deleted.filter(({ value }) => readValues.has(value)))
    ends[partition] = Math.max(ends[partition]!, offset + 1);
  const uploaded = deleted.filter(({ partition, offset }) => offset < ends[partition]!);
  const isSuperseded = (record: TopicRecord) =>
    isCompacted &&
    !valueAt.has(positionOf(record)) &&
    read.some(
      ({ partition, key, offset }) => partition === record.partition && key === record.key && offset > record.offset,
    );
  const missingOf = (problem: string, records: TopicRecord[]) =>
    findingOf(
      problem,
      records
        .filter((record) => valueAt.get(positionOf(record)) !== record.value && !isSuperseded(record))
        .map((record) => ({ ...record, at: Date.now() })),
      ({ partition, offset }) => `${name}-${partition} at offset ${offset}`,
    );
  return {
    restoredCount: uploaded.length,
    findings: [
      ...missingOf('uploaded records are not restored at their offsets', uploaded),
      ...missingOf('records that were acknowledged after the deletion are lost', appended),
    ],
  };
}
