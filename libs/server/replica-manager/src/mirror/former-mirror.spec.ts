import { REMOTE_STORAGE_FEATURE } from '@milena/metadata';
import { producerId, ZERO_OFFSET } from '@milena/model';
import { TOPIC } from '../testing/cluster-fixture';
import { MirroredTopic, SOURCE_PRODUCER, sourceBatch, sourceMarker } from '../testing/mirrored-topic';
import { replicaOn } from '../testing/transactional-writes';

const OPEN = sourceBatch(0, 1, { producer: 'transactional' });

/** Produces the first batch of a local producer that has the id of the source's producer, and a lower epoch. */
function produceAsNamesake(topic: MirroredTopic) {
  return topic.produced(topic.partition.leader, ['local'], { producer: { id: SOURCE_PRODUCER, sequence: 0 } });
}

describe('a mirror that becomes writable', () => {
  it('continues at the next offset in a leader epoch of its own', async () => {
    const topic = await MirroredTopic.on([1, 2]);
    await topic.copy(OPEN, sourceMarker(1, 10));
    await topic.makeWritable();
    expect(await topic.produced(1, ['a'])).toMatchObject({ error: 'NONE', baseOffset: 2 });
    expect(topic.batchesOn(2)).toEqual(['0@1', '1@10!', '2@11']);
  });

  it('aborts an open transaction once, and again if that marker is lost with its leader', async () => {
    const topic = await MirroredTopic.on([1, 2]);
    await topic.copy(OPEN);
    topic.kill(2);
    await topic.makeWritable();
    expect(topic.batchesOn(1)).toEqual(['0@1', '1@11!']);
    topic.kill(1);
    await topic.start(2);
    await topic.elect(2, [2]);
    await topic.start(1);
    await topic.settle();
    const expected = topic.batchesOn(2);
    await topic.elect(1);
    await topic.settle();
    expect(expected).toEqual(['0@1', expect.stringMatching(/^1@1[2-9]!$/)]);
    expect(topic.batchesOn(1)).toEqual(expected);
    const read = await topic.fetched(1, 0, { isCommitted: true });
    expect(read).toMatchObject({ lastStableOffset: 2, abortedTransactions: [{ producerId: SOURCE_PRODUCER }] });
  });

  it('does not abort a transaction whose commit marker is corrupt', async () => {
    const topic = await MirroredTopic.on([1]);
    await topic.copy(OPEN, sourceMarker(1, 1));
    const { log } = replicaOn(topic, 1);
    log.roll();
    await topic.makeWritable();
    await topic.time.resolve(topic.broker(1).server.stop());
    topic.kill(1);
    const disk = topic.disk(1);
    for (const name of disk.list(log.dir)) if (name.endsWith('.snapshot')) disk.removeFile(`${log.dir}/${name}`);
    disk.open(`${log.dir}/${'0'.repeat(20)}.log`).pwrite(Buffer.of(0xff), OPEN.length + sourceMarker(1, 1).length - 2);
    await topic.start(1);
    await topic.settle();
    expect(topic.latest(1)).toMatchObject({ error: 'NONE', offset: 2 });
    expect(replicaOn(topic, 1).log.mirroredTransactions()).toHaveLength(1);
  });

  const disturbances: Record<string, (topic: MirroredTopic) => Promise<unknown>> = {
    'on the leader': () => Promise.resolve(),
    'on a follower': (topic) => topic.elect(2),
    'after log recovery': async (topic) => {
      topic.kill(2);
      await topic.start(2);
      await topic.settle();
      await topic.elect(2);
    },
    'after a restart at the end of the remote log': async (topic) => {
      topic.log.append([{ type: 'FeatureLevelRecord', name: REMOTE_STORAGE_FEATURE, featureLevel: 1 }]);
      await topic.configure('remote.storage.enable', 'true');
      await topic.commitEmpty(0);
      replicaOn(topic, 1).log.roll();
      await topic.upload();
      topic.kill(2);
      topic.replaceDisk(2);
      await topic.start(2);
      await topic.time.runUntil(() => topic.partition.isr.includes(2), 10_000);
      await topic.elect(2);
      expect(replicaOn(topic, 2).log.localLogStartOffset).toBe(4);
    },
    'after a move to another log directory': async (topic) => {
      const { logDirectories } = topic.broker(1).server.context;
      expect(logDirectories.alterReplicaLogDir({ topic: TOPIC.name, partition: 0 }, '/b')).toBe('NONE');
      await topic.time.advance(2_000);
      expect(replicaOn(topic, 1).directory.path).toBe('/b');
    },
  };

  it.each(Object.entries(disturbances))(
    'does not mistake a local producer for a mirrored one %s',
    async (_, disturb) => {
      const topic = await MirroredTopic.on([1, 2], { directories: ['/data', '/b'] });
      const transactional = (at: number): Buffer => sourceBatch(at, 1, { producer: 'transactional' });
      const other = sourceBatch(2, 1, { producer: 'idempotent', id: SOURCE_PRODUCER + 1 });
      await topic.copy(OPEN, sourceMarker(1, 1), other, transactional(3));
      await topic.makeWritable();
      await disturb(topic);
      expect([...replicaOn(topic, topic.partition.leader).log.producers()]).toEqual([]);
      expect(await produceAsNamesake(topic)).toMatchObject({ error: 'NONE', baseOffset: 5 });
      // The retry is a duplicate.
      expect(await produceAsNamesake(topic)).toMatchObject({ error: 'NONE', baseOffset: 5 });
    },
  );

  it('lets a producer of the source continue its sequence in a partition that is still empty', async () => {
    const topic = await MirroredTopic.on([1], { leaderEpoch: 0 });
    topic.log.append([
      { type: 'ProducerIdsRecord', brokerId: 1, brokerEpoch: ZERO_OFFSET, nextProducerId: producerId(2 ** 48) },
    ]);
    await topic.makeWritable();
    const produce = (id: number) => topic.produced(1, ['a'], { producer: { id, sequence: 40 } });
    expect((await produce(2 ** 48)).error).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
    expect((await produce(SOURCE_PRODUCER)).error).toBe('NONE');
  });
});
