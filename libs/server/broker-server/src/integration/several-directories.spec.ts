import type { Uuid } from '@milena/model';
import { testUuid, TOPIC } from '@milena/replica-manager/testing';
import { BrokerFixture } from '../testing/broker-fixture';

const DIRECTORIES = ['/data', '/b', '/c'];

/** Starts brokers with three log directories. The first already holds a topic, so the next one goes to the second. */
async function setUp(brokers: readonly number[]): Promise<BrokerFixture> {
  const made = new BrokerFixture({ directories: DIRECTORIES });
  await made.start(...brokers);
  createTopic(made, 'first', testUuid(60), brokers);
  made.createTopic(brokers);
  await made.time.advance(1_000);
  return made;
}

function createTopic(into: BrokerFixture, name: string, topicId: Uuid, replicas: readonly number[]): void {
  into.log.append([
    { type: 'TopicRecord', name, topicId },
    {
      type: 'PartitionRecord',
      topicId,
      partitionId: 0,
      replicas,
      isr: replicas,
      addingReplicas: [],
      removingReplicas: [],
      leader: replicas[0] ?? -1,
      leaderEpoch: 0,
      partitionEpoch: 0,
      leaderRecoveryState: 'RECOVERED',
      directories: into.partitionDirectories(replicas),
    },
  ]);
}

/** Returns the path and the topics of each log directory. A failed directory has no topics. */
function described(from: BrokerFixture, id: number) {
  const states = from.broker(id).server.context.logDirectories.describe();
  return states.map(({ path, space, replicas }) =>
    [path, ...(space === undefined ? ['failed'] : replicas.map(({ topicPartition }) => topicPartition.topic))].join(
      ' ',
    ),
  );
}

describe('a broker with several log directories', () => {
  it('places each replica in the directory with the fewest partitions, and notifies the controller', async () => {
    const brokers = await setUp([1]);
    createTopic(brokers, 'third', testUuid(61), [1]);
    createTopic(brokers, 'fourth', testUuid(62), [1]);
    await brokers.time.advance(1_000);
    expect(described(brokers, 1)).toEqual(['/data first fourth', '/b events', '/c third']);
    expect(brokers.partition.directories).toEqual([brokers.directoryIds(1)[1]]);
  });

  it('puts no replica into a cordoned directory until it is uncordoned', async () => {
    const brokers = await setUp([1]);
    const { logDirectories } = brokers.broker(1).server.context;
    const config = {
      type: 'ConfigRecord',
      resourceType: 'BROKER',
      resourceName: '1',
      name: 'cordoned.log.dirs',
    } as const;
    brokers.log.append([{ ...config, value: '/data,/c/' }]);
    brokers.log.append([{ type: 'FeatureLevelRecord', name: 'metadata.version', featureLevel: 31 }]);
    createTopic(brokers, 'third', testUuid(61), [1]);
    await brokers.time.advance(1_000);
    expect(logDirectories.describe().map(({ isCordoned }) => isCordoned)).toEqual([true, undefined, true]);
    expect(logDirectories.alterReplicaLogDir({ topic: 'third', partition: 0 }, '/c')).toBe(
      'INVALID_REPLICA_ASSIGNMENT',
    );
    const [first, , third] = brokers.directoryIds(1);
    expect(brokers.log.image.broker(1)?.cordonedDirectoryIds).toEqual([first, third]);
    brokers.log.append([config]);
    createTopic(brokers, 'fourth', testUuid(62), [1]);
    await brokers.time.advance(1_000);
    expect(described(brokers, 1)).toEqual(['/data first', '/b events third', '/c fourth']);
  });

  it('finds its replicas after a restart, and registers all its directories', async () => {
    const brokers = await setUp([1]);
    await brokers.produced(1, ['a']);
    await brokers.time.resolve(brokers.broker(1).server.stop(), 60_000);
    brokers.kill(1);
    await brokers.start(1);
    await brokers.time.advance(100);
    expect(described(brokers, 1)).toEqual(['/data first', '/b events', '/c']);
    expect(await brokers.readable(1)).toEqual(['a']);
    expect(brokers.log.image.broker(1)?.directoryIds).toEqual(brokers.directoryIds(1));
  });

  it('creates a new replica in the directory that an administrator requested in advance', async () => {
    const brokers = await setUp([1, 2]);
    createTopic(brokers, 'moving', testUuid(61), [1]);
    await brokers.time.advance(100);
    const { logDirectories } = brokers.broker(2).server.context;
    const moving = { topic: 'moving', partition: 0 };
    expect(logDirectories.alterReplicaLogDir(moving, '/b')).toBe('REPLICA_NOT_AVAILABLE');
    brokers.controller.reassign('moving', [2]);
    await brokers.time.advance(100);
    expect(described(brokers, 2)).toEqual(['/data first', '/b events moving', '/c']);
  });
});

describe('a failed log directory on a broker with several', () => {
  async function failing(): Promise<BrokerFixture> {
    const brokers = await setUp([1, 2]);
    expect((await brokers.produced(1, ['before'])).error).toBe('NONE');
    brokers.disk(1).fail({ operation: 'pwrite', code: 'EIO', pathIncludes: '/b/' });
    // The follower gets the record from the queue, and commits it as the next leader.
    expect((await brokers.produced(1, ['handed over'])).error).toBe('NONE');
    await brokers.time.runUntil(() => brokers.partition.leader === 2, 10_000);
    await brokers.time.advance(100);
    return brokers;
  }

  it('takes only its own partitions offline, and other brokers lead them', async () => {
    const brokers = await failing();
    expect((await brokers.produced(2, ['after'])).error).toBe('NONE');
    expect(await brokers.readable(2)).toEqual(['before', 'handed over', 'after']);
    expect(described(brokers, 1)).toEqual(['/data first', '/b failed', '/c']);
    const { server, fatal } = brokers.broker(1);
    expect([server.ready, fatal]).toEqual([true, []]);
    expect(brokers.log.image.partition(testUuid(60), 0)).toMatchObject({ leader: 1, isr: [1, 2] });
  });

  it('stays offline while it cannot be opened, and is used again once it can', async () => {
    const brokers = await failing();
    await brokers.produced(2, ['after']);
    brokers.kill(1);
    brokers.disk(1).fail({ operation: 'open', code: 'EIO', pathIncludes: '/b/' });
    await brokers.start(1);
    await brokers.time.advance(2_000);
    expect(described(brokers, 1)).toEqual(['/data first', '/c', '/b failed']);
    expect(brokers.partition.isr).toEqual([2]);
    brokers.kill(1);
    brokers.disk(1).clearFaults();
    await brokers.start(1);
    await brokers.time.runUntil(() => brokers.partition.isr.length === 2, 10_000);
    expect(described(brokers, 1)).toEqual(['/data first', '/b events', '/c']);
    brokers.changePartition({ leader: 1 });
    await brokers.time.advance(100);
    expect(await brokers.readable(1)).toEqual(['before', 'handed over', 'after']);
  });

  it('does not replace a re-created topic with its log of the deleted topic when it returns', async () => {
    const brokers = await failing();
    brokers.log.append([{ type: 'RemoveTopicRecord', topicId: TOPIC.id }]);
    createTopic(brokers, TOPIC.name, testUuid(61), [1]);
    await brokers.time.advance(1_000);
    expect((await brokers.produced(1, ['new'])).error).toBe('NONE');
    expect(described(brokers, 1)).toEqual(['/data first', '/b failed', '/c events']);
    await brokers.time.resolve(brokers.broker(1).server.stop(), 60_000);
    brokers.kill(1);
    brokers.disk(1).clearFaults();
    await brokers.start(1);
    await brokers.time.advance(1_000);
    expect(described(brokers, 1)).toEqual(['/data first', '/b', '/c events']);
    expect(await brokers.readable(1)).toEqual(['new']);
  });

  it("stops the broker if it holds the coordinators' state", async () => {
    const brokers = new BrokerFixture({ directories: DIRECTORIES });
    await brokers.start(1);
    brokers.createTopic([1]);
    await brokers.time.advance(100);
    expect(described(brokers, 1)).toEqual(['/data events', '/b', '/c']);
    brokers.disk(1).fail({ operation: 'pwrite', code: 'EIO', pathIncludes: '/data/' });
    expect((await brokers.produced(1, ['rejected'])).error).toBe('KAFKA_STORAGE_ERROR');
    expect(brokers.broker(1).fatal).toHaveLength(1);
  });
});
