// A consumer's traffic to one broker, with a fetch session and the limits of the Java consumer.
import { expect } from '../../conformance/harness/process.ts';
import { encodeRequest, type Connection } from './connection.ts';
import { BATCH_FIELD, protocol, recordBatch } from './product-code.ts';
import type { ResponseOf } from '@milena/kafka-protocol';

const LIMITS = { maxWaitMs: 500, minBytes: 1, maxBytes: 50 << 20 };
const PARTITION_BYTES_MAX = 1 << 20;
const PROGRESS_WITHIN_MS = 60_000;

/** Returns the offset after the complete batches in `records`. Throws unless they continue at `offset` without a gap. */
function offsetAfter(records: Buffer, offset: number) {
  for (let at = 0; at + recordBatch.BATCH_HEADER_BYTES <= records.length;) {
    const next = at + recordBatch.LOG_OVERHEAD_BYTES + records.readInt32BE(at + BATCH_FIELD.batchLength);
    if (next > records.length) break;
    const baseOffset = Number(records.readBigInt64BE(at));
    if (baseOffset !== offset) throw new Error(`Fetch returned offset ${baseOffset} instead of ${offset}`);
    offset += records.readInt32BE(at + BATCH_FIELD.lastOffsetDelta) + 1;
    at = next;
  }
  return offset;
}

/** A connection to a broker, and the partitions of a topic that it leads. */
export interface LedPartitions {
  connection: Connection;
  topicId: string;
  partitions: number[];
}

export interface OffsetRange {
  from: number;
  to: number;
}

/** Returns a function that reads all `partitions` from one offset until it has reached another. */
export function createConsumer({ connection, topicId, partitions }: LedPartitions, isolationLevel = 0) {
  const session = { sessionId: 0, sessionEpoch: 0 };
  return async function consume({ from, to }: OffsetRange) {
    const positions = new Map(partitions.map((partition) => [partition, from]));
    /** An incremental fetch lists only the partitions whose position has changed. */
    let moved = partitions;
    let deadlineMs = 0;
    const read = ({ errorCode, sessionId, responses }: ResponseOf<typeof protocol.fetch>) => {
      expect(errorCode === 0 && sessionId !== 0, `Fetch: error code ${errorCode}, session ${sessionId}`);
      Object.assign(session, { sessionId, sessionEpoch: session.sessionEpoch + 1 });
      moved = [];
      for (const { partitionIndex, errorCode: code, records } of responses.flatMap((topic) => topic.partitions)) {
        if (code !== 0) throw new Error(`Fetch from partition ${partitionIndex}: error code ${code}`);
        if (!records?.length) continue;
        positions.set(partitionIndex, offsetAfter(records, positions.get(partitionIndex)!));
        moved.push(partitionIndex);
      }
    };
    while (partitions.some((partition) => positions.get(partition)! < to)) {
      if (moved.length > 0) deadlineMs = performance.now() + PROGRESS_WITHIN_MS;
      expect(performance.now() < deadlineMs, `Fetch returns no records before offset ${to}`);
      const wanted = moved.map((partition) => ({
        partition,
        fetchOffset: positions.get(partition)!,
        partitionMaxBytes: PARTITION_BYTES_MAX,
      }));
      const topics = wanted.length === 0 ? [] : [{ topicId, partitions: wanted }];
      const request = encodeRequest(protocol.fetch, { ...LIMITS, ...session, isolationLevel, topics });
      await connection.send(protocol.fetch, request, read);
    }
  };
}
