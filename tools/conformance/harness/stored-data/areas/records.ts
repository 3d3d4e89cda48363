// Records in every codec, deleted records, a compacted topic, a deleted topic, and the state of an idempotent producer.
import { deepStrictEqual, equal } from 'node:assert/strict';
import { newProducer } from '../../differential/kafka-protocol/producer-ids.ts';
import type { BatchRecord } from '../../differential/kafka-protocol/record-batch.ts';
import { offsetOf } from '../../differential/kafka-protocol/topics.ts';
import { expect, until } from '../../process.ts';
import { DAY_MS, WITHIN_MS, WRITTEN_MS, type StoredCluster } from '../stored-cluster.ts';

const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
/** Large enough to be compressed, and for entries in the indexes. */
const valueOf = (codec: string) => codec.repeat(2_000);
const OUT_OF_ORDER_SEQUENCE_NUMBER = 45;
const TABLE = ['2 c only', '3 a new', '4 b NULL'];

const row = (key: string, value: string | null) => ({ key, value });
const readTable = (stored: StoredCluster) => stored.read('table', { format: '%o %k %s' });

async function compactWith(stored: StoredCluster, rows: readonly BatchRecord[], expected: string[]) {
  await stored.produce('table', rows);
  // A later timestamp rolls the segment, and the cleaner takes only closed ones.
  await stored.produce('table', [row('d', 'roll')], { firstTimestamp: stored.now() + 1_000 });
  await until('a compaction', WITHIN_MS, async () => `${await readTable(stored)}` === `${expected}`);
}

export async function write(stored: StoredCluster) {
  await stored.createTopic('codecs');
  await stored.produce('codecs', ['deleted']);
  for (const codec of CODECS)
    await stored.milena(`produce codecs -z ${codec} -k : -H codec:${codec}`, `key:${valueOf(codec)}`);
  const Topics = [{ Topic: 'codecs', Partitions: [{ Partition: 0, Offset: 1 }] }];
  await stored.request('DeleteRecords', 2, { TimeoutMillis: WITHIN_MS, Topics });
  await stored.createTopic('deleted');
  await stored.produce('deleted', ['deleted']);
  await stored.request('DeleteTopics', 5, { TimeoutMillis: WITHIN_MS, TopicNames: ['deleted'] });

  await stored.createTopic('table', {
    'cleanup.policy': 'compact',
    'segment.ms': '1',
    'min.cleanable.dirty.ratio': '0',
  });
  await stored.produce('table', [row('a', 'old'), row('b', 'old'), row('c', 'only')]);
  await compactWith(stored, [row('a', 'new'), row('b', null)], [...TABLE, '5 d roll']);

  await stored.createTopic('idempotent', { 'message.timestamp.type': 'LogAppendTime' });
  const { ProducerID: producerId } = await stored.request('InitProducerID', 4, newProducer);
  for (const baseSequence of [0, 1])
    await stored.produce('idempotent', [`${baseSequence}`], { producerId, producerEpoch: 0, baseSequence });
  return { producerId };
}

export async function check(stored: StoredCluster, { producerId }: Awaited<ReturnType<typeof write>>) {
  const startMs = stored.now();
  equal(await stored.produce('codecs', ['more']), 6);
  deepStrictEqual(await stored.read('codecs', { format: '%o %k %h %s' }), [
    ...CODECS.map((codec, index) => `${index + 1} key codec=${codec} ${valueOf(codec)}`),
    '6 NULL  more',
  ]);
  const offsetAt = async (timestamp: number) =>
    (await stored.request('ListOffsets', 8, offsetOf('codecs', timestamp))).Topics[0].Partitions[0].Offset;
  deepStrictEqual([await offsetAt(WRITTEN_MS), await offsetAt(startMs)], [1, 6]);
  await stored.createTopic('deleted');
  deepStrictEqual(await stored.read('deleted'), []);

  deepStrictEqual(await readTable(stored), [...TABLE, '5 d roll']);
  await compactWith(stored, [row('c', 'new'), row('d', null)], [...TABLE.slice(1), '6 c new', '7 d NULL', '8 d roll']);

  const produceSequence = (baseSequence: number, error = 0) =>
    stored.produce('idempotent', [`${baseSequence}`], { producerId, producerEpoch: 0, baseSequence, error });
  equal(await produceSequence(1), 1);
  await produceSequence(3, OUT_OF_ORDER_SEQUENCE_NUMBER);
  equal(await produceSequence(2), 2);
  deepStrictEqual(await stored.read('idempotent'), ['0 0', '1 1', '2 2']);
  const { ProducerID: next } = await stored.request('InitProducerID', 4, newProducer);
  expect(next > producerId, `producer id ${next} may have been issued before`);
  const appendedMs = Math.max(...(await stored.read('idempotent', { format: '%T' })).map(Number));
  expect(appendedMs < WRITTEN_MS + DAY_MS, "a broker ignores the case's clock, so the stored data will expire");
}
