// An idempotent producer retries a batch that is only in the remote log, after a restart of the leader.
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../process.ts';
import { newProducer, producerIds } from '../kafka-protocol/producer-ids.ts';
import { ReadAfterWriteBroker } from '../kafka-protocol/read-after-write-broker.ts';
import { recordBatch } from '../kafka-protocol/record-batch.ts';
import { newTopic, recordsTo, store } from '../kafka-protocol/topics.ts';
import { appendSegment, awaitOffset, TIERED } from './tiered-topic.ts';

/** The only broker of a cluster. */
export interface RestartableBroker {
  readonly address: string;
  readonly logDirectory: string;
  kill(): Promise<unknown>;
  /** Resolves when the broker accepts connections. */
  start(): Promise<unknown>;
}

/** Creates a tiered topic whose local log starts at offset 5 and ends at 7. `batch` is at offset 0. */
async function topicWithRemoteBatch(client: ReadAfterWriteBroker, name: string, batch: Buffer) {
  const { topic } = await newTopic(client, name, { configs: { ...TIERED, 'local.retention.bytes': '1' } });
  await store(client, topic, batch);
  for (const seconds of [0, 10, 20]) await appendSegment(client, topic, seconds);
  await awaitOffset(client, topic, 'local', 5);
  return topic;
}

async function retry(client: ReadAfterWriteBroker, topic: string, batch: Buffer) {
  const { BaseOffset } = await until(`a retry to ${topic} to succeed`, 60_000, async () => {
    const partition = (await client.request('Produce', 9, recordsTo(topic, batch))).Topics?.[0].Partitions[0];
    return partition?.ErrorCode === 0 && partition;
  });
  return BaseOffset;
}

/**
 * Returns the offset that the retry gets in a partition with its producer snapshots, and in one whose snapshots were
 * deleted while the broker was down. Offset 0 means that the broker has recognized the batch.
 */
export async function offsetsOfRetries(broker: RestartableBroker) {
  const run = Date.now().toString(36);
  let client = new ReadAfterWriteBroker(broker.address, run);
  try {
    await producerIds(client);
    const { ProducerID } = await client.request('InitProducerID', 4, newProducer);
    const batch = recordBatch(['once'], { producerId: ProducerID, producerEpoch: 0, baseSequence: 0 });
    const withSnapshots = await topicWithRemoteBatch(client, 'with-snapshots', batch);
    const withoutSnapshots = await topicWithRemoteBatch(client, 'without-snapshots', batch);
    client.close();
    await broker.kill();
    const directory = join(broker.logDirectory, `${withoutSnapshots}-0`);
    for (const name of readdirSync(directory)) if (name.endsWith('.snapshot')) rmSync(join(directory, name));
    await broker.start();
    client = new ReadAfterWriteBroker(broker.address, run);
    return {
      withSnapshots: await retry(client, withSnapshots, batch),
      withoutSnapshots: await retry(client, withoutSnapshots, batch),
    };
  } finally {
    client.close();
  }
}
