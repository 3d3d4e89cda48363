import { BrokerFixture, TOPIC } from '../../testing/broker-fixture';

const FOLDER = `/data/${TOPIC.name}-0`;

/** Starts brokers, produces records, and then shuts broker 1 down cleanly or kills it. */
async function written(replicas: readonly number[], how: 'stopped' | 'killed'): Promise<BrokerFixture> {
  const scene = new BrokerFixture();
  await scene.start(...replicas);
  scene.createTopic(replicas);
  await scene.time.advance(100);
  await scene.produced(1, ['a', 'b', 'c']);
  await scene.time.advance(5_000);
  if (how === 'stopped') await scene.time.resolve(scene.broker(1).server.stop(), 60_000);
  scene.kill(1);
  return scene;
}

describe('a replica whose records are missing at startup', () => {
  it('does not lead with an empty log, and logs which partition directory to restore', async () => {
    const scene = await written([1], 'stopped');
    scene.disk(1).removeDirectory(FOLDER);
    for (let start = 0; start < 2; start += 1) {
      await scene.start(1);
      await scene.time.advance(1_000);
      expect(await scene.produced(1, ['d'])).toMatchObject({ error: 'KAFKA_STORAGE_ERROR' });
      expect(scene.fetch(1, 0).outcome).toMatchObject({ error: 'KAFKA_STORAGE_ERROR' });
      scene.kill(1);
    }
    expect(scene.disk(1).list(FOLDER)).toContain('missing-records');
    scene.disk(1).removeFile(`${FOLDER}/missing-records`);
    await scene.start(1);
    await scene.time.advance(1_000);
    expect(await scene.produced(1, ['d'])).toMatchObject({ error: 'NONE' });
  });

  it('replicates the records from the leader, and may then lead again', async () => {
    const scene = await written([1, 2], 'stopped');
    scene.disk(1).removeDirectory(FOLDER);
    scene.changePartition({ leader: 2, isr: [2] });
    await scene.start(1);
    await scene.time.advance(5_000);
    expect(scene.disk(1).list(FOLDER)).not.toContain('missing-records');
    scene.changePartition({ leader: 1, isr: [1, 2] });
    await scene.time.advance(1_000);
    expect(await scene.produced(1, ['d'])).toMatchObject({ error: 'NONE', baseOffset: 3 });
  });
});

it.each(['stopped', 'killed'] as const)(
  'a %s broker keeps its records when partition.metadata is lost',
  async (how) => {
    const scene = await written([1], how);
    scene.disk(1).removeFile(`${FOLDER}/partition.metadata`);
    await scene.start(1);
    await scene.time.advance(1_000);
    expect(await scene.produced(1, ['d'])).toMatchObject({ error: 'NONE', baseOffset: 3 });
    expect(scene.disk(1).list(FOLDER)).toContain('partition.metadata');
  },
);

it('a directory without partition.metadata may be from a deleted topic, so an out-of-sync replica refetches its records', async () => {
  const scene = await written([1, 2], 'killed');
  scene.disk(1).removeFile(`${FOLDER}/partition.metadata`);
  scene.changePartition({ leader: 2, isr: [2] });
  await scene.start(1);
  await scene.time.advance(5_000);
  expect(scene.disk(1).list('/data')).toContainEqual(expect.stringMatching(/-stray$/));
  scene.changePartition({ leader: 1, isr: [1, 2] });
  await scene.time.advance(1_000);
  expect(await scene.produced(1, ['d'])).toMatchObject({ error: 'NONE', baseOffset: 3 });
});
