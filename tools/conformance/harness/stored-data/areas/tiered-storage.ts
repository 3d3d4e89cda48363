// A tiered topic whose records are only in the store, a deleted tiered topic, and an encrypted backup with a compacted topic.
import { deepStrictEqual, equal } from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { newProducer } from '../../differential/kafka-protocol/producer-ids.ts';
import { offsetOf } from '../../differential/kafka-protocol/topics.ts';
import { until } from '../../process.ts';
import type { Capability } from '../archives.ts';
import { DAY_MS, newDirectory, READ_MS, startStoredCluster, WITHIN_MS, type StoredCluster } from '../stored-cluster.ts';
import { checkRegistry } from './schemas.ts';
import { checkAccess } from './settings.ts';

const TOPIC = 'tiered';
const TIERED = { 'remote.storage.enable': 'true', 'local.retention.ms': '1', 'remote.upload.interval.ms': '100' };
const RECORDS = ['0 first', '3 second'];
const COMPACTED = 'backed-up-table';
const EARLIEST_LOCAL = -4;

function untilOnlyRemote(stored: StoredCluster, topic: string, endOffset: number) {
  return until(`the upload of ${topic}`, WITHIN_MS, async () => {
    const { Topics } = await stored.request('ListOffsets', 8, offsetOf(topic, EARLIEST_LOCAL));
    return Topics[0].Partitions[0].Offset === endOffset;
  });
}

export async function write(stored: StoredCluster) {
  for (const topic of ['tiered-deleted', TOPIC]) {
    await stored.createTopic(topic, TIERED);
    await stored.produce(topic, ['first']);
    await untilOnlyRemote(stored, topic, 1);
  }
  await stored.milena('topic delete tiered-deleted');
  const TransactionalID = 'tiered';
  const init = { ...newProducer, TransactionalID, TransactionTimeoutMillis: DAY_MS };
  const { ProducerID, ProducerEpoch } = await stored.request('InitProducerID', 4, init);
  const header = { attributes: 0x10, producerId: ProducerID, producerEpoch: ProducerEpoch, baseSequence: 0 };
  await stored.produce(TOPIC, ['aborted'], { ...header, transactionalId: TransactionalID });
  await stored.request('EndTxn', 5, { TransactionalID, ProducerID, ProducerEpoch, Commit: false });
  await untilOnlyRemote(stored, TOPIC, 3);
  await stored.produce(TOPIC, ['second']);
  await untilOnlyRemote(stored, TOPIC, 4);
  await stored.createTopic(COMPACTED, { 'cleanup.policy': 'compact' });
  await stored.produce(COMPACTED, [{ key: 'key', value: 'value' }]);
  await stored.milena(`group reset-offsets archivists ${TOPIC} --to 3`);
  await stored.milena(stored.has('recoveryPoints') ? 'backup create --wait' : 'backup create');
}

export async function check(stored: StoredCluster) {
  await stored.produce(TOPIC, ['third']);
  await untilOnlyRemote(stored, TOPIC, 5);
  deepStrictEqual(await stored.read(TOPIC), [...RECORDS, '4 third']);
  await stored.milena('backup create --wait');
}

/** Restores the backup in the directory `store` into a new cluster, and checks that cluster. */
export async function checkRestore(store: string, capabilities: readonly Capability[]) {
  const data = newDirectory();
  mkdirSync(join(data, 'remote'));
  const set = [`remote.log.restore.url=${pathToFileURL(store)}`];
  const restored = await startStoredCluster({ data, mode: 'kraft', capabilities, startMs: READ_MS, set });
  try {
    await restored.milena('restore');
    deepStrictEqual(await restored.read(TOPIC), RECORDS);
    deepStrictEqual(await restored.read(COMPACTED), restored.has('recoveryPoints') ? ['0 value'] : []);
    equal((await restored.committed('archivists', TOPIC))[0], 3);
    await checkAccess(restored);
    await checkRegistry(restored);
  } finally {
    await restored.stop();
  }
}
