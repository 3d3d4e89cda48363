// An idempotent producer's traffic to one broker: a cycle of requests that are encoded once.
import { setTimeout as delay } from 'node:timers/promises';
import { expect, until } from '../../conformance/harness/process.ts';
import { stampForSending, type ProducerIdentity } from './batches.ts';
import type { Client } from './clusters.ts';
import { encodeRequest } from './connection.ts';
import type { LedPartitions } from './consumer.ts';
import { protocol } from './product-code.ts';
import type { ResponseOf } from '@milena/kafka-protocol';
import type { BatchShape } from './workloads.ts';

/** The limit of an idempotent producer, and the Java producer's default. */
const IN_FLIGHT_MAX = 5;

interface ProducerOptions extends LedPartitions {
  identity: ProducerIdentity;
  batches: Buffer[];
  workload: BatchShape;
  endOffsets: number[];
}

export interface ProduceOptions {
  passes: number;
  ageMs?: number;
  intervalMs?: number;
  phase?: number;
  /** If given, only one request is in flight, and the milliseconds until each response are appended. */
  latenciesMs?: number[] | undefined;
}

/** Returns a successful response to InitProducerId. */
export async function initProducer(client: Client, transactionalId: string | null = null) {
  const connection = await client.connect();
  const identity = await until('a producer ID', 60_000, async () => {
    const response = await connection.call(protocol.initProducerId, { transactionalId, transactionTimeoutMs: 60_000 });
    return response.errorCode === 0 && response;
  });
  connection.close();
  return identity;
}

/** Encodes a Produce request. `parts` has a view of each partition's batch within the frame. */
function encodeProduce(topicId: string, partitionData: { index: number; records: Buffer }[]) {
  const topicData = [{ topicId, partitionData }];
  const frame = encodeRequest(protocol.produce, { acks: -1, timeoutMs: 30_000, topicData });
  let end = 0;
  const parts = partitionData.map(({ index, records }) => {
    const start = frame.indexOf(records, end);
    end = start + records.length;
    return { partition: index, batch: frame.subarray(start, end) };
  });
  return { frame, parts };
}

/** Whole passes over the partitions, with enough requests that none is stamped again while it is in flight. */
function encodeCycle({
  topicId,
  partitions,
  batches,
  batchesPerRequest,
}: Pick<ProducerOptions, 'topicId' | 'partitions' | 'batches'> & { batchesPerRequest: number }) {
  const cycle = [];
  for (let used = 0; cycle.length < IN_FLIGHT_MAX;) {
    for (let first = 0; first < partitions.length; first += batchesPerRequest) {
      const indexes = partitions.slice(first, first + batchesPerRequest);
      const partitionData = indexes.map((index) => ({ index, records: batches[(used += 1) % batches.length]! }));
      cycle.push(encodeProduce(topicId, partitionData));
    }
  }
  return cycle;
}

/**
 * `identity` is a response to InitProducerId. `endOffsets` is shared by the producers of a topic, which raise the entry
 * of a partition to the end of each acknowledged batch.
 */
export function createProducer({
  connection,
  identity,
  topicId,
  partitions,
  batches,
  workload,
  endOffsets,
}: ProducerOptions) {
  const { recordsPerBatch, batchesPerRequest } = workload;
  const cycle = encodeCycle({ topicId, partitions, batches, batchesPerRequest });
  const requestsPerPass = partitions.length / batchesPerRequest;
  let sent = 0;

  function check({ responses }: ResponseOf<typeof protocol.produce>) {
    const { partitionResponses } = responses[0]!;
    expect(partitionResponses.length === batchesPerRequest, 'a Produce response lacks partitions');
    for (const { index, errorCode, errorMessage, baseOffset } of partitionResponses) {
      if (errorCode !== 0) throw new Error(`Produce to partition ${index}: error code ${errorCode}: ${errorMessage}`);
      endOffsets[index] = Math.max(endOffsets[index]!, baseOffset + recordsPerBatch);
    }
  }

  function sendNext(timestampMs: number) {
    const { frame, parts } = cycle[sent % cycle.length]!;
    const sequence = Math.floor(sent / requestsPerPass) * recordsPerBatch;
    sent += 1;
    for (const { batch } of parts) stampForSending(batch, identity, sequence, timestampMs);
    return connection.send(protocol.produce, frame, check);
  }

  /**
   * Writes `passes` batches to each partition, with timestamps `ageMs` in the past. With `intervalMs`, request `n` is due
   * `n + phase` intervals from now.
   */
  return async function produce({ passes, ageMs = 0, intervalMs = 0, phase = 0, latenciesMs }: ProduceOptions) {
    const startMs = performance.now();
    let claimed = 0;
    const sendInTurn = async () => {
      while (claimed < passes * requestsPerPass) {
        const waitMs = startMs + (claimed + phase) * intervalMs - performance.now();
        claimed += 1;
        if (waitMs > 0) await delay(waitMs);
        const sentMs = performance.now();
        await sendNext(Date.now() - ageMs);
        latenciesMs?.push(performance.now() - sentMs);
      }
    };
    await Promise.all(Array.from({ length: latenciesMs === undefined ? IN_FLIGHT_MAX : 1 }, sendInTurn));
  };
}
