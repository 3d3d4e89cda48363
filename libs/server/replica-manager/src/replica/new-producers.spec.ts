import type { MetadataRecord } from '@milena/metadata';
import { producerId, uuidFromBytes, ZERO_OFFSET } from '@milena/model';
import { testUuid, TOPIC } from '../testing/cluster-fixture';
import { ReplicaFixture } from '../testing/replica-fixture';

const OUT_OF_ORDER = 'OUT_OF_ORDER_SEQUENCE_NUMBER';

/** A producer id from a block that is allocated after all events of a test. Producer 7 is from before them. */
const LATER_PRODUCER = 1000;

async function newCluster(config: Record<string, string> = {}): Promise<ReplicaFixture> {
  const fixture = new ReplicaFixture({ config });
  await fixture.start(1, 2);
  const nextProducerId = producerId(LATER_PRODUCER);
  fixture.log.append([{ type: 'ProducerIdsRecord', brokerId: 1, brokerEpoch: ZERO_OFFSET, nextProducerId }]);
  return fixture;
}

async function newTopic(config: Record<string, string> = {}): Promise<ReplicaFixture> {
  const fixture = await newCluster(config);
  fixture.createTopic([1, 2]);
  await fixture.time.advance(100);
  return fixture;
}

/** The records that create a topic and delete it. */
function shortLivedTopic(name: string): MetadataRecord[] {
  const topicId = testUuid(51);
  return [
    { type: 'TopicRecord', name, topicId },
    { type: 'RemoveTopicRecord', topicId },
  ];
}

async function appendSlowly(fixture: ReplicaFixture, records: readonly MetadataRecord[]): Promise<void> {
  for (const record of records) {
    fixture.log.append([record]);
    await fixture.time.advance(100);
  }
}

async function createTopic(fixture: ReplicaFixture, replicas: readonly number[]): Promise<void> {
  fixture.createTopic(replicas);
  await fixture.time.advance(100);
}

async function deletedTopic(): Promise<ReplicaFixture> {
  const fixture = await newCluster();
  await appendSlowly(fixture, shortLivedTopic(TOPIC.name));
  return fixture;
}

async function deleteOtherTopics(fixture: ReplicaFixture, count: number): Promise<void> {
  const topics = Array.from({ length: count }, (_, index) => {
    const name = `other-${index}`;
    return { name, topicId: uuidFromBytes(Buffer.from(name.padEnd(16))) };
  });
  fixture.log.append(topics.map((topic) => ({ type: 'TopicRecord', ...topic })));
  await fixture.time.advance(100);
  fixture.log.append(topics.map(({ topicId }) => ({ type: 'RemoveTopicRecord', topicId })));
  await fixture.time.advance(100);
}

async function recreatedTopic(): Promise<ReplicaFixture> {
  const fixture = await deletedTopic();
  await createTopic(fixture, [1, 2]);
  return fixture;
}

async function migratedCluster(): Promise<ReplicaFixture> {
  const fixture = await newCluster();
  const migrationId = testUuid(52);
  await appendSlowly(fixture, [
    { type: 'ZkMigrationStateRecord', state: 'MIGRATION', migrationId },
    { type: 'ZkMigrationStateRecord', state: 'POST_MIGRATION', migrationId },
  ]);
  await createTopic(fixture, [1, 2]);
  return fixture;
}

async function elect(fixture: ReplicaFixture, leader: number, isr: readonly number[]): Promise<void> {
  fixture.changePartition({ leader, isr });
  await fixture.time.advance(1000);
}

async function restart(fixture: ReplicaFixture, brokerId: number): Promise<void> {
  fixture.kill(brokerId);
  await fixture.start(brokerId);
  await fixture.time.advance(1000);
}

/** Produces one batch of a producer to the leader for each sequence number, and returns the errors. */
async function errorsOf(fixture: ReplicaFixture, sequences: readonly number[], id = 7): Promise<string[]> {
  const { leader } = fixture.partition;
  const errors: string[] = [];
  for (const sequence of sequences)
    errors.push((await fixture.produced(leader, [`${sequence}`], { producer: { id, sequence } })).error);
  return errors;
}

describe('the second batch of a producer that reaches a new partition first', () => {
  test('is rejected, so that both batches can be written in order', async () => {
    const fixture = await newTopic();
    expect(await errorsOf(fixture, [1, 0, 1])).toEqual([OUT_OF_ORDER, 'NONE', 'NONE']);
    expect(await fixture.readable(1)).toEqual(['0', '1']);
  });

  test('is rejected after another producer has written', async () => {
    const fixture = await newTopic();
    await fixture.produced(1, ['other'], { producer: { id: 8, sequence: 0 } });
    expect(await errorsOf(fixture, [1, 0, 1])).toEqual([OUT_OF_ORDER, 'NONE', 'NONE']);
  });

  test.each<[string, (fixture: ReplicaFixture) => Promise<void>]>([
    ['a leader change', (fixture) => elect(fixture, 2, [1, 2])],
    [
      'a rolling restart',
      async (fixture) => {
        await restart(fixture, 2);
        await elect(fixture, 2, [1, 2]);
        await restart(fixture, 1);
        await elect(fixture, 1, [1, 2]);
      },
    ],
    [
      'a reassignment to another broker',
      async (fixture) => {
        await fixture.start(3);
        fixture.controller.reassign(TOPIC.name, [3]);
        await fixture.time.advance(5000);
        expect(fixture.partition.leader).toBe(3);
      },
    ],
    [
      'the loss of a first record that was not acknowledged',
      async (fixture) => {
        fixture.network.block('host2', 'host1');
        fixture.network.block('host1', 'host2');
        fixture.produce(1, ['lost'], { producer: { id: 8, sequence: 0 } });
        await fixture.time.advance(100);
        await elect(fixture, 2, [2]);
        await restart(fixture, 1);
        fixture.network.healAll();
        await fixture.time.runUntil(() => fixture.partition.isr.includes(1), 60_000);
        await fixture.time.advance(1000);
        await elect(fixture, 1, [1, 2]);
      },
    ],
  ])('is rejected after %s', async (_, change) => {
    const fixture = await newTopic();
    await change(fixture);
    expect(await errorsOf(fixture, [1, 0, 1])).toEqual([OUT_OF_ORDER, 'NONE', 'NONE']);
  });

  test('is rejected after a topic with another name was deleted', async () => {
    const fixture = await newCluster();
    await appendSlowly(fixture, shortLivedTopic('other'));
    await createTopic(fixture, [1, 2]);
    expect(await errorsOf(fixture, [1, 0, 1])).toEqual([OUT_OF_ORDER, 'NONE', 'NONE']);
  });

  test('is rejected after a migration from ZooKeeper if the producer id is newer than the migration', async () => {
    expect(await errorsOf(await migratedCluster(), [1, 0, 1], LATER_PRODUCER)).toEqual([OUT_OF_ORDER, 'NONE', 'NONE']);
  });

  test('is rejected after a restart of all replicas if the producer id is newer than the restart', async () => {
    const fixture = await newTopic();
    fixture.kill(2);
    await restart(fixture, 1);
    await elect(fixture, 1, [1]);
    expect(await errorsOf(fixture, [1, 0, 1], LATER_PRODUCER)).toEqual([OUT_OF_ORDER, 'NONE', 'NONE']);
  });
});

// For librdkafka, OUT_OF_ORDER_SEQUENCE_NUMBER is fatal if all its earlier batches were acknowledged.
describe('a producer continues with its next sequence number', () => {
  test('after its producer id has expired', async () => {
    const fixture = await newTopic({ 'producer.id.expiration.ms': '1000', 'log.retention.check.interval.ms': '1000' });
    await errorsOf(fixture, [0]);
    await fixture.time.advance(3000);
    const { replicaManager } = fixture.broker(1).server.context;
    expect(replicaManager.producers({ topic: TOPIC.name, partition: 0 })).toEqual({ ok: true, value: [] });
    expect(await errorsOf(fixture, [1, 2])).toEqual(['NONE', 'NONE']);
  });

  test.each([1, 3])('after an unclean election has lost its records, on broker %i', async (nextLeader) => {
    const fixture = await newCluster();
    await fixture.start(3);
    fixture.createTopic([2, 1, 3]);
    await fixture.time.advance(1000);
    for (const host of ['host1', 'host3']) fixture.network.block(host, 'host2');
    for (const host of ['host1', 'host3']) fixture.network.block('host2', host);
    await fixture.time.advance(60_000);
    fixture.changePartition({ isr: [2] });
    await fixture.time.advance(100);
    expect(await errorsOf(fixture, [0])).toEqual(['NONE']);
    fixture.kill(2);
    const election = { leader: 1, isr: [1], leaderRecoveryState: 'RECOVERING' } as const;
    fixture.log.append([{ type: 'PartitionChangeRecord', topicId: TOPIC.id, partitionId: 0, ...election }]);
    await fixture.time.runUntil(() => fixture.partition.isr.includes(3), 60_000);
    await elect(fixture, nextLeader, [1, 3]);
    expect(await errorsOf(fixture, [1, 2])).toEqual(['NONE', 'NONE']);
  });

  test('after an unclean election, with a newer producer id: the old leader may not know of the election', async () => {
    const fixture = await newTopic();
    const election = { leader: 2, isr: [2], leaderRecoveryState: 'RECOVERING' } as const;
    await appendSlowly(fixture, [{ type: 'PartitionChangeRecord', topicId: TOPIC.id, partitionId: 0, ...election }]);
    await fixture.time.advance(1000);
    expect(await errorsOf(fixture, [1, 2], LATER_PRODUCER)).toEqual(['NONE', 'NONE']);
  });

  test('after a power failure of the only replica has lost its records', async () => {
    const fixture = await newCluster();
    fixture.createTopic([1]);
    await fixture.time.advance(100);
    await errorsOf(fixture, [0]);
    fixture.kill(1, 'power');
    await fixture.start(1);
    await elect(fixture, 1, [1]);
    expect(await fixture.readable(1)).toEqual([]);
    expect(await errorsOf(fixture, [1, 2])).toEqual(['NONE', 'NONE']);
  });

  test('after the topic was deleted and created again, on a broker that had no replica of it', async () => {
    expect(await errorsOf(await recreatedTopic(), [5, 6])).toEqual(['NONE', 'NONE']);
  });

  test.each<[string, number, (fixture: ReplicaFixture) => Promise<void>]>([
    ['the leader restarted', 1, (fixture) => restart(fixture, 1)],
    ['the leader joined the cluster', 3, (fixture) => fixture.start(3)],
    ['10,000 other topics were deleted', 1, (fixture) => deleteOtherTopics(fixture, 10_000)],
  ])('in a re-created topic, if %s between the deletion and the creation', async (_, leader, between) => {
    const fixture = await deletedTopic();
    await between(fixture);
    await createTopic(fixture, [leader, 2]);
    expect(await errorsOf(fixture, [5, 6])).toEqual(['NONE', 'NONE']);
  });

  test('in a re-created topic, if the leader applied the first creation and the deletion at once', async () => {
    const fixture = await newCluster();
    fixture.log.append(shortLivedTopic(TOPIC.name));
    await createTopic(fixture, [1, 2]);
    expect(await errorsOf(fixture, [5, 6])).toEqual(['NONE', 'NONE']);
  });

  test('in a re-created topic, with a newer producer id: a broker that is cut off may serve the old topic', async () => {
    expect(await errorsOf(await recreatedTopic(), [5, 6], LATER_PRODUCER)).toEqual(['NONE', 'NONE']);
  });

  test('in a new topic after a migration from ZooKeeper, which does not record deleted topics', async () => {
    expect(await errorsOf(await migratedCluster(), [5, 6])).toEqual(['NONE', 'NONE']);
  });

  test('in a re-created topic, on a later leader that did not see the deletion', async () => {
    const fixture = await recreatedTopic();
    await fixture.start(3);
    fixture.controller.reassign(TOPIC.name, [3]);
    await fixture.time.advance(5000);
    expect(fixture.partition.leader).toBe(3);
    expect(await errorsOf(fixture, [5, 6])).toEqual(['NONE', 'NONE']);
  });
});
