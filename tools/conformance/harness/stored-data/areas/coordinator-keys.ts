// Groups and open transactions all over the internal topics. Early commits put those with a negative hash code elsewhere.
import { deepStrictEqual } from 'node:assert/strict';
import type { StoredCluster } from '../stored-cluster.ts';
import { initProducer, produceInTransaction, end } from './transactions.ts';

const TOPIC = 'keys';
/** The hash codes of the last three are negative, and have each remainder modulo the number of partitions. */
const KEYS = ['a', 'b', 'c', 'accounts-a', 'accounts-b', 'accounts-c'];

export async function write(stored: StoredCluster) {
  await stored.createTopic(TOPIC);
  const producers = [];
  for (const [Offset, key] of KEYS.entries()) {
    const producer = await initProducer(stored, key);
    await produceInTransaction(stored, producer, { topic: TOPIC, value: key, baseSequence: 0 });
    producers.push(producer);
    const Partitions = [{ Partition: 0, Offset, LeaderEpoch: -1, Metadata: key }];
    await stored.request('OffsetCommit', 8, { Group: key, Generation: -1, Topics: [{ Topic: TOPIC, Partitions }] });
  }
  return { producers };
}

export async function check(stored: StoredCluster, { producers }: Awaited<ReturnType<typeof write>>) {
  for (const [offset, key] of KEYS.entries()) deepStrictEqual(await stored.committed(key, TOPIC), [offset, key]);
  for (const producer of producers) await end(stored, producer, true);
  deepStrictEqual(await stored.read(TOPIC, { format: '%s' }), KEYS);
}
