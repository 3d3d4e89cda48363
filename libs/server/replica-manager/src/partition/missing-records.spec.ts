import type { MetadataRecord } from '@milena/metadata';
import { offset } from '@milena/model';
import { TOPIC } from '../testing/cluster-fixture';
import { MirroredTopic, mirrorPartitionRecord, sourceBatch } from '../testing/mirrored-topic';
import { ReplicaFixture } from '../testing/replica-fixture';
import { replicaOn } from '../testing/transactional-writes';

const DIR = `/data/${TOPIC.name}-0`;
const UNCLEAN_KEY = 'unclean.leader.election.enable';
const UNCLEAN_ELECTION: MetadataRecord = {
  type: 'PartitionChangeRecord',
  topicId: TOPIC.id,
  partitionId: 0,
  leader: 1,
  isr: [1],
  leaderRecoveryState: 'RECOVERING',
};
const ALLOW_UNCLEAN: MetadataRecord = {
  type: 'ConfigRecord',
  resourceType: 'TOPIC',
  resourceName: TOPIC.name,
  name: UNCLEAN_KEY,
  value: 'true',
};

/** Starts brokers, produces records, and then shuts broker 1 down cleanly or kills it. */
async function written(replicas: readonly number[], how: 'stopped' | 'killed', config = {}): Promise<ReplicaFixture> {
  const fixture = new ReplicaFixture();
  await fixture.start(...replicas);
  fixture.createTopic(replicas, {}, config);
  await fixture.time.advance(100);
  await fixture.produced(1, ['a', 'b', 'c']);
  await fixture.time.advance(5_000);
  if (how === 'stopped') await fixture.time.resolve(fixture.broker(1).server.stop(), 60_000);
  fixture.kill(1);
  return fixture;
}

describe('a replica whose records are missing at startup', () => {
  it('does not lead with an empty log, and logs which partition directory to restore', async () => {
    const fixture = await written([1], 'stopped');
    fixture.disk(1).removeDirectory(DIR);
    for (let start = 0; start < 2; start += 1) {
      await fixture.start(1);
      await fixture.time.advance(1_000);
      expect(await fixture.produced(1, ['d'])).toMatchObject({ error: 'KAFKA_STORAGE_ERROR' });
      expect(fixture.fetch(1, 0).outcome).toMatchObject({ error: 'KAFKA_STORAGE_ERROR' });
      fixture.kill(1);
    }
    expect(fixture.disk(1).list(DIR)).toContain('missing-records');
    fixture.disk(1).removeFile(`${DIR}/missing-records`);
    await fixture.start(1);
    await fixture.time.advance(1_000);
    expect(await fixture.produced(1, ['d'])).toMatchObject({ error: 'NONE' });
  });

  it.each([
    ['true', { leader: 1, baseOffset: 0 }],
    ['false', { leader: 2, baseOffset: 3 }],
  ])(
    'returns first with unclean.leader.election.enable=%s, and the partition recovers',
    async (isAllowed, { leader, baseOffset }) => {
      const fixture = await written([1, 2], 'stopped', { [UNCLEAN_KEY]: isAllowed });
      fixture.disk(1).removeDirectory(DIR);
      fixture.kill(2);
      for (const id of [1, 2]) {
        await fixture.time.advance(20_000);
        await fixture.start(id);
      }
      await fixture.time.advance(20_000);
      expect(fixture.partition.isr).toHaveLength(2);
      expect(await fixture.produced(leader, ['d'])).toMatchObject({ error: 'NONE', baseOffset });
      expect(fixture.disk(1).list(DIR)).not.toContain('missing-records');
    },
  );

  it.each(['before', 'with', 'after'] as const)(
    'leads as the only replica if its topic allows unclean elections %s the one that it has won',
    async (when) => {
      const fixture = await written([1], 'stopped');
      fixture.disk(1).removeDirectory(DIR);
      await fixture.start(1);
      const batches = {
        before: [[ALLOW_UNCLEAN], [UNCLEAN_ELECTION]],
        with: [[ALLOW_UNCLEAN, UNCLEAN_ELECTION]],
        after: [[UNCLEAN_ELECTION], [ALLOW_UNCLEAN]],
      };
      for (const batch of batches[when]) {
        expect(await fixture.produced(1, ['d'])).not.toMatchObject({ error: 'NONE' });
        fixture.log.append(batch);
        await fixture.time.advance(1_000);
      }
      expect(await fixture.produced(1, ['d'])).toMatchObject({ error: 'NONE', baseOffset: 0 });
    },
  );

  it('continues a mirror after its missed offsets, if its topic allows the unclean election afterwards', async () => {
    const fixture = await MirroredTopic.on([1]);
    await fixture.copy(sourceBatch(0, 1));
    await fixture.time.resolve(fixture.broker(1).server.stop(), 60_000);
    fixture.kill(1);
    fixture.disk(1).removeDirectory(DIR);
    await fixture.start(1);
    for (const batch of [[mirrorPartitionRecord({ missedEndOffset: offset(7) }), UNCLEAN_ELECTION], [ALLOW_UNCLEAN]]) {
      expect(replicaOn(fixture, 1).log.logEndOffset).toBe(0);
      fixture.log.append(batch);
      await fixture.settle();
    }
    expect(replicaOn(fixture, 1).log).toMatchObject({ logStartOffset: 7, logEndOffset: 7 });
    await fixture.copy(sourceBatch(7, 1));
    expect(fixture.batchesOn(1)).toEqual(['7@1']);
  });

  it('does not lead after a clean election, even if its topic allows unclean ones', async () => {
    const fixture = await written([1, 2], 'stopped', { [UNCLEAN_KEY]: 'true' });
    fixture.disk(1).removeDirectory(DIR);
    fixture.network.block('host1', 'host2');
    await fixture.start(1);
    fixture.changePartition({ leader: 1, isr: [1, 2] });
    await fixture.time.advance(1_000);
    expect(await fixture.produced(1, ['d'])).toMatchObject({ error: 'KAFKA_STORAGE_ERROR' });
  });

  it('replicates the records from the leader, and may then lead again', async () => {
    const fixture = await written([1, 2], 'stopped');
    fixture.disk(1).removeDirectory(DIR);
    fixture.changePartition({ leader: 2, isr: [2] });
    await fixture.start(1);
    await fixture.time.advance(5_000);
    expect(fixture.disk(1).list(DIR)).not.toContain('missing-records');
    fixture.changePartition({ leader: 1, isr: [1, 2] });
    await fixture.time.advance(1_000);
    expect(await fixture.produced(1, ['d'])).toMatchObject({ error: 'NONE', baseOffset: 3 });
  });
});

it.each(['stopped', 'killed'] as const)(
  'a %s broker keeps its records when partition.metadata is lost',
  async (how) => {
    const fixture = await written([1], how);
    fixture.disk(1).removeFile(`${DIR}/partition.metadata`);
    await fixture.start(1);
    await fixture.time.advance(1_000);
    expect(await fixture.produced(1, ['d'])).toMatchObject({ error: 'NONE', baseOffset: 3 });
    expect(fixture.disk(1).list(DIR)).toContain('partition.metadata');
  },
);

it('a directory without partition.metadata may be from a deleted topic, so an out-of-sync replica refetches its records', async () => {
  const fixture = await written([1, 2], 'killed');
  fixture.disk(1).removeFile(`${DIR}/partition.metadata`);
  fixture.changePartition({ leader: 2, isr: [2] });
  await fixture.start(1);
  await fixture.time.advance(5_000);
  expect(fixture.disk(1).list('/data')).toContainEqual(expect.stringMatching(/-stray$/));
  fixture.changePartition({ leader: 1, isr: [1, 2] });
  await fixture.time.advance(1_000);
  expect(await fixture.produced(1, ['d'])).toMatchObject({ error: 'NONE', baseOffset: 3 });
});
