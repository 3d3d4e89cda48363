// The workloads that write a log once in a special way: with transactions to read, or with timestamps to search.
import { expect, until } from '../../conformance/harness/process.ts';
import { seededRandom } from '../../conformance/harness/seeded-random.ts';
import { stampForSending, type ProducerIdentity } from './batches.ts';
import type { Client } from './clusters.ts';
import type { Connection } from './connection.ts';
import { createConsumer } from './consumer.ts';
import { initProducer } from './producer.ts';
import { protocol } from './product-code.ts';
import { createAssignedTopic } from './topic.ts';
import { PRODUCERS, type Workload } from './workloads.ts';

const WITHIN_MS = 60_000;
const BATCHES_PER_TRANSACTION = 10;
const ABORTS_ONE_IN = 3;
const TRANSACTION_KEY_TYPE = 1;
const READ_COMMITTED = 1;

/** A round that only reads, and the number of batches that it reads. */
export interface Reading {
  batchCount: number;
  read: () => Promise<unknown>;
}

interface Append extends ProducerIdentity {
  sequence: number;
  timestampMs: number;
  transactionalId?: string;
}

async function openTopic(client: Client, { name, partitions: count }: Workload, batches: Buffer[]) {
  const { topicId, leaders } = await createAssignedTopic(client, { name, partitions: count, brokers: 1, configs: {} });
  const { partitions } = leaders[0]!;
  const connection = await client.connect();
  let used = 0;

  /** Writes a batch to each partition. It retries, because the previous transaction may still be ending. */
  async function append({ sequence, timestampMs, transactionalId, ...identity }: Append) {
    const records = batches[(used += 1) % batches.length]!;
    stampForSending(records, identity, sequence, timestampMs);
    const topicData = [{ topicId, partitionData: partitions.map((index) => ({ index, records })) }];
    const request = { transactionalId: transactionalId ?? null, acks: -1, timeoutMs: WITHIN_MS, topicData };
    await until(`an append to ${name}`, WITHIN_MS, async () => {
      const { responses } = await connection.call(protocol.produce, request);
      return responses[0]!.partitionResponses.every(({ errorCode }) => errorCode === 0);
    });
  }
  return { connection, topicId, partitions, append };
}

/** Writes `passes` transactions and aborts a third of them. A round reads them as a `read_committed` consumer. */
export async function prepareTransactions(client: Client, workload: Workload, batches: Buffer[]): Promise<Reading> {
  const { name: transactionalId, passes, recordsPerBatch, catchUps = 1 } = workload;
  const { append, ...led } = await openTopic(client, workload, batches);
  const { connection } = led;
  // This request creates the coordinator's topic.
  await connection.call(protocol.findCoordinator, {
    keyType: TRANSACTION_KEY_TYPE,
    coordinatorKeys: [transactionalId],
  });
  let { producerId, producerEpoch } = await initProducer(client, transactionalId);
  for (let pass = 0; pass < passes; pass += 1) {
    const producer = { transactionalId, producerId, producerEpoch };
    for (let batch = 0; batch < BATCHES_PER_TRANSACTION; batch += 1)
      await append({ ...producer, sequence: batch * recordsPerBatch, timestampMs: Date.now() });
    const ended = await connection.call(protocol.endTxn, { ...producer, committed: pass % ABORTS_ONE_IN !== 0 });
    expect(ended.errorCode === 0, `EndTxn: error code ${ended.errorCode}`);
    producerId = Number(ended.producerId);
    producerEpoch = ended.producerEpoch;
  }
  const consume = createConsumer(led, READ_COMMITTED);
  // Each transaction ends with a marker.
  const range = { from: 0, to: passes * (BATCHES_PER_TRANSACTION * recordsPerBatch + 1) };
  return {
    batchCount: catchUps * passes * BATCHES_PER_TRANSACTION * led.partitions.length,
    async read() {
      for (let count = 0; count < catchUps; count += 1) await consume(range);
    },
  };
}

/** Writes a record for each millisecond. A round searches for random ones, in all partitions with each request. */
export async function prepareTimestamps(client: Client, workload: Workload, batches: Buffer[]): Promise<Reading> {
  const { name, passes, recordsPerBatch, searches = 1 } = workload;
  const { partitions, append } = await openTopic(client, workload, batches);
  const { producerId, producerEpoch } = await initProducer(client);
  const endOffset = passes * recordsPerBatch;
  const firstMs = Date.now() - endOffset;
  for (let sequence = 0; sequence < endOffset; sequence += recordsPerBatch)
    await append({ producerId, producerEpoch, sequence, timestampMs: firstMs + sequence });
  const connections = await Promise.all(Array.from({ length: PRODUCERS }, () => client.connect()));
  const random = seededRandom(1);

  async function search(connection: Connection) {
    for (let count = 0; count < searches; count += 1) {
      const offset = random.below(endOffset);
      const wanted = partitions.map((partitionIndex) => ({ partitionIndex, timestamp: firstMs + offset }));
      const request = { replicaId: -1, isolationLevel: 0, topics: [{ name, partitions: wanted }] };
      const found = (await connection.call(protocol.listOffsets, request)).topics[0]!.partitions;
      const isRight = found.length === wanted.length && found.every((partition) => partition.offset === offset);
      expect(isRight, `ListOffsets does not return offset ${offset}`);
    }
  }
  const read = () => Promise.all(connections.map(search));
  // A broker closes a connection that sends no first request.
  await read();
  return { batchCount: PRODUCERS * searches * partitions.length, read };
}
