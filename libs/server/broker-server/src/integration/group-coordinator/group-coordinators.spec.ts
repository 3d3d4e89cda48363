import { OFFSETS_TOPIC } from '@milena/metadata';
import { noMeter } from '@milena/platform';
import {
  committing,
  GroupCoordinatorFixture,
  joining,
  pending,
  STATE_STORE_DIR,
} from '../../testing/group-coordinator-fixture';

const GROUP = { groupId: 'g' };

/** Starts three brokers and waits for the group coordinator. */
async function threeBrokers(
  options: ConstructorParameters<typeof GroupCoordinatorFixture>[0] = {},
): Promise<GroupCoordinatorFixture> {
  const scene = new GroupCoordinatorFixture(options);
  await scene.startGroups(1, 2, 3);
  return scene;
}

/** Returns a broker that is a follower of the coordinator's partition. */
function other(scene: GroupCoordinatorFixture): number {
  return [1, 2, 3].find((id) => id !== scene.coordinatorId) ?? 0;
}

describe('coordinator lookup', () => {
  test('creates the offsets topic as configured on first use, once for concurrent lookups', async () => {
    const scene = new GroupCoordinatorFixture({ config: { 'offsets.topic.num.partitions': '5' } });
    await scene.start(1, 2);
    const looking = [scene.groups(1).locate('g'), scene.groups(1).locate('h'), scene.groups(2).locate('g')] as const;
    const [first, second] = await scene.time.resolve(Promise.all(looking));
    expect([first.ok, second.ok]).toEqual([true, true]);
    await scene.time.advance(10);
    expect((await scene.time.resolve(scene.groups(2).locate('g'))).ok).toBe(true);
    const topic = scene.log.image.topicByName(OFFSETS_TOPIC);
    expect(topic?.partitionCount).toBe(5);
    expect(topic?.partition(0)?.replicas).toHaveLength(2);
    const config = scene.log.image.config({ type: 'TOPIC', name: OFFSETS_TOPIC });
    expect(Object.fromEntries(config)).toMatchObject({ 'cleanup.policy': 'compact', 'segment.bytes': '104857600' });
  });

  test('fails while no controller responds, and other requests report that there is no coordinator', async () => {
    const scene = new GroupCoordinatorFixture();
    await scene.start(1);
    scene.controller.isDown = true;
    const located = await scene.time.resolve(scene.groups(1).locate('g'), 60_000);
    expect(located).toMatchObject({ ok: false, error: { code: 'COORDINATOR_NOT_AVAILABLE' } });
    expect(await scene.commit(1, { ...GROUP, offset: 1 })).toBe('COORDINATOR_NOT_AVAILABLE');
  });

  test('works on every broker, but only the partition leader coordinates', async () => {
    const scene = await threeBrokers();
    const located = await scene.time.resolve(scene.groups(other(scene)).locate('g'));
    expect(located).toEqual({ ok: true, value: { nodeId: scene.coordinatorId } });
    expect(await scene.commit(other(scene), { ...GROUP, offset: 1 })).toBe('NOT_COORDINATOR');
  });
});

describe('a coordinator', () => {
  test('acknowledges a commit once every in-sync replica has it', async () => {
    const scene = await threeBrokers();
    const id = scene.coordinatorId;
    for (const follower of [1, 2, 3]) if (follower !== id) scene.network.block(`host${follower}`, `host${id}`);
    const answer = pending(scene.groups(id).commitOffsets(committing({ ...GROUP, offset: 5 })));
    await scene.time.advance(1000);
    expect(answer.value).toBeUndefined();
    expect(await scene.committed(id, 'g')).toBe(-1);
    scene.network.healAll();
    await scene.time.runUntil(() => answer.value !== undefined, 60_000);
    expect(answer.value?.topics[0]?.partitions[0]?.error).toBe('NONE');
    expect(await scene.committed(id, 'g')).toBe(5);
  });

  test('times out after offsets.commit.timeout.ms with a retriable error', async () => {
    const scene = await threeBrokers();
    const id = scene.coordinatorId;
    for (const follower of [1, 2, 3]) if (follower !== id) scene.network.block(`host${follower}`, `host${id}`);
    const startedMs = scene.time.nowMs();
    expect(await scene.commit(id, { ...GROUP, offset: 5 })).toBe('COORDINATOR_NOT_AVAILABLE');
    expect(scene.time.nowMs() - startedMs).toBeGreaterThanOrEqual(5000);
  });

  test('responds at once in a single-broker cluster', async () => {
    const scene = new GroupCoordinatorFixture();
    await scene.startGroups(1);
    await scene.joinAlone(1, 'g');
    expect(await scene.commit(1, { groupId: 'simple', offset: 7 })).toBe('NONE');
    expect(await scene.committed(1, 'simple')).toBe(7);
  });

  test('detects a member that stops sending heartbeats', async () => {
    const scene = await threeBrokers();
    const id = scene.coordinatorId;
    await scene.joinAlone(id, 'g');
    await scene.time.advance(9_900);
    expect(await scene.time.resolve(scene.groups(id).describeGroup('g'))).toMatchObject({ state: 'Stable' });
    await scene.time.advance(200);
    expect(await scene.time.resolve(scene.groups(id).describeGroup('g'))).toMatchObject({
      state: 'Empty',
      members: [],
    });
  });

  test('deletes the committed offsets of a deleted topic', async () => {
    const scene = await threeBrokers();
    scene.createTopic([1]);
    await scene.time.advance(50);
    expect(await scene.commit(scene.coordinatorId, { ...GROUP, offset: 5 })).toBe('NONE');
    const id = scene.log.image.topicByName('events')?.id;
    scene.log.append([{ type: 'RemoveTopicRecord', topicId: id! }]);
    await scene.time.advance(100);
    expect(await scene.committed(scene.coordinatorId, 'g')).toBe(-1);
  });
});

describe('when leadership moves', () => {
  test('offsets and members move with it: there is no rebalance and no committed offset is lost', async () => {
    const scene = await threeBrokers();
    const { memberId, generationId } = await scene.joinAlone(scene.coordinatorId, 'g');
    const member = { ...GROUP, memberId, generationId };
    expect(await scene.commit(scene.coordinatorId, { ...member, offset: 5 })).toBe('NONE');
    const before = await scene.describeAllGroups(scene.coordinatorId);
    scene.change({ leader: other(scene) });
    await scene.awaitCoordinator();
    expect(await scene.describeAllGroups(scene.coordinatorId)).toEqual(before);
    const heartbeat = await scene.time.resolve(scene.groups(scene.coordinatorId).heartbeat(member));
    expect(heartbeat.error).toBe('NONE');
    expect(await scene.commit(scene.coordinatorId, { ...member, offset: 6 })).toBe('NONE');
    expect(await scene.committed(scene.coordinatorId, 'g')).toBe(6);
  });

  test('offsets and members also survive when the coordinator was killed', async () => {
    const scene = await threeBrokers();
    const killed = scene.coordinatorId;
    await scene.joinAlone(killed, 'g');
    expect(await scene.commit(killed, { groupId: 'simple', offset: 5 })).toBe('NONE');
    const next = other(scene);
    scene.kill(killed);
    scene.change({ leader: next, isr: [1, 2, 3].filter((id) => id !== killed) });
    await scene.awaitCoordinator();
    expect(await scene.committed(next, 'simple')).toBe(5);
    expect(await scene.time.resolve(scene.groups(next).describeGroup('g'))).toMatchObject({ state: 'Stable' });
  });

  test('requests waiting at the old coordinator get NOT_COORDINATOR at once', async () => {
    const scene = await threeBrokers();
    const id = scene.coordinatorId;
    const { memberId, generationId } = await scene.joinAlone(id, 'g');
    const second = pending(scene.groups(id).joinGroup(joining('g')));
    for (const follower of [1, 2, 3]) if (follower !== id) scene.network.block(`host${id}`, `host${follower}`);
    const commit = pending(scene.groups(id).commitOffsets(committing({ ...GROUP, memberId, generationId, offset: 9 })));
    await scene.time.advance(10);
    expect([second.value, commit.value]).toEqual([undefined, undefined]);
    scene.change({ leader: other(scene) });
    await scene.time.advance(5);
    expect(second.value?.error).toBe('NOT_COORDINATOR');
    expect(commit.value?.topics[0]?.partitions[0]?.error).toBe('NOT_COORDINATOR');
    scene.network.healAll();
    await scene.awaitCoordinator();
    expect(await scene.committed(scene.coordinatorId, 'g')).toBe(-1);
  });

  test('a re-elected coordinator neither fails waiting requests nor reloads its state', async () => {
    const scene = await threeBrokers();
    const id = scene.coordinatorId;
    const { memberId, generationId } = await scene.joinAlone(id, 'g');
    const second = pending(scene.groups(id).joinGroup(joining('g')));
    for (const follower of [1, 2, 3]) if (follower !== id) scene.network.block(`host${follower}`, `host${id}`);
    const commit = pending(scene.groups(id).commitOffsets(committing({ ...GROUP, memberId, generationId, offset: 9 })));
    await scene.time.advance(10);
    scene.change({ leader: id });
    await scene.time.advance(5);
    expect(await scene.errorAt(id)).toBe('NONE');
    expect([second.value, commit.value]).toEqual([undefined, undefined]);
    scene.network.healAll();
    await scene.time.runUntil(() => commit.value !== undefined, 60_000);
    expect(commit.value?.topics[0]?.partitions[0]?.error).toBe('NONE');
    const again = pending(scene.groups(id).joinGroup(joining('g', memberId)));
    await scene.time.runUntil(() => second.value !== undefined && again.value !== undefined, 60_000);
    expect([second.value?.error, again.value?.error]).toEqual(['NONE', 'NONE']);
    expect(await scene.commit(id, { ...GROUP, memberId, generationId: generationId + 1, offset: 10 })).toBe(
      'REBALANCE_IN_PROGRESS',
    );
    expect(await scene.committed(id, 'g')).toBe(9);
  });

  test('the next coordinator deletes the offsets of a topic that was deleted while it was loading', async () => {
    const scene = await threeBrokers();
    scene.createTopic([1]);
    expect(await scene.commit(scene.coordinatorId, { ...GROUP, offset: 5 })).toBe('NONE');
    const next = other(scene);
    for (const id of [1, 2, 3]) if (id !== next) scene.network.block(`host${id}`, `host${next}`);
    scene.change({ leader: next });
    await scene.time.advance(50);
    scene.log.append([{ type: 'RemoveTopicRecord', topicId: scene.log.image.topicByName('events')!.id }]);
    await scene.time.advance(50);
    expect(await scene.committed(next, 'g')).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    scene.network.healAll();
    await scene.awaitCoordinator();
    await scene.time.advance(1_000);
    expect(await scene.committed(next, 'g')).toBe(-1);
  });

  test('the new coordinator serves no requests until everything that it loaded is committed', async () => {
    const scene = await threeBrokers();
    expect(await scene.commit(scene.coordinatorId, { ...GROUP, offset: 5 })).toBe('NONE');
    const next = other(scene);
    for (const id of [1, 2, 3]) if (id !== next) scene.network.block(`host${id}`, `host${next}`);
    scene.change({ leader: next });
    await scene.time.advance(50);
    expect(await scene.committed(next, 'g')).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    expect(await scene.commit(next, { ...GROUP, offset: 6 })).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    // Clients do not expect COORDINATOR_LOAD_IN_PROGRESS from these two APIs: Heartbeat succeeds, and SyncGroup makes
    // the member rejoin.
    const member = { ...GROUP, memberId: 'm', generationId: 1 };
    expect((await scene.groups(next).heartbeat(member)).error).toBe('NONE');
    expect((await scene.groups(next).syncGroup({ ...member, assignments: [] })).error).toBe('REBALANCE_IN_PROGRESS');
    expect(await scene.time.resolve(scene.groups(next).listGroups({ states: [], types: [] }))).toMatchObject({
      error: 'COORDINATOR_LOAD_IN_PROGRESS',
    });
    scene.network.healAll();
    await scene.awaitCoordinator();
    expect(await scene.committed(next, 'g')).toBe(5);
  });
});

/** Sets up a coordinator with some groups and offsets, applied on every replica. */
async function withHistory(): Promise<GroupCoordinatorFixture> {
  const scene = await threeBrokers();
  const id = scene.coordinatorId;
  await scene.joinAlone(id, 'g');
  for (let offset = 1; offset <= 20; offset += 1) await scene.commit(id, { groupId: `simple-${offset % 3}`, offset });
  await scene.time.resolve(scene.groups(id).deleteGroups(['simple-0']));
  await scene.time.advance(2000);
  return scene;
}

/** Returns the offset from which a broker replayed the log when it last became coordinator. */
function readFrom(scene: GroupCoordinatorFixture, id: number): unknown {
  const lines = scene.broker(id).logger.lines.filter(({ message }) => message === 'started coordinating groups');
  return lines.at(-1)?.facts.readFrom;
}

describe('a follower', () => {
  test('keeps up with committed records and replays only the rest when elected, as does a former leader', async () => {
    const scene = await withHistory();
    const first = scene.coordinatorId;
    const before = await scene.describeAllGroups(first);
    // Make the state stores unusable, so that the state can only come from memory.
    for (const id of [1, 2, 3]) scene.stateStores(id).failWrites();
    for (const leader of [other(scene), first]) {
      scene.change({ leader });
      await scene.awaitCoordinator();
      expect(await scene.describeAllGroups(leader)).toEqual(before);
      expect(readFrom(scene, leader)).toBeGreaterThan(20);
    }
  });

  test('discards its standby state when its log is truncated below it', async () => {
    const scene = new GroupCoordinatorFixture();
    await scene.startGroups(1, 2);
    const [first, second] = scene.coordinatorId === 1 ? [1, 2] : [2, 1];
    scene.network.block(`host${second}`, `host${first}`);
    scene.network.block(`host${first}`, `host${second}`);
    scene.change({ isr: [first] });
    expect(await scene.commit(first, { ...GROUP, offset: 5 })).toBe('NONE');
    // An unclean election: the offsets that only the first broker had are lost.
    scene.change({ leader: second, isr: [second] });
    await scene.time.advance(5);
    scene.network.healAll();
    await scene.awaitCoordinator();
    expect(await scene.commit(second, { groupId: 'h', offset: 6 })).toBe('NONE');
    await scene.time.advance(2000);
    scene.change({ leader: first, isr: [first, second] });
    await scene.awaitCoordinator();
    expect([await scene.committed(first, 'g'), await scene.committed(first, 'h')]).toEqual([-1, 6]);
  });
});

describe('the state store', () => {
  /** Kills all brokers, runs `meanwhile`, and restarts them. */
  async function restartAll(scene: GroupCoordinatorFixture, meanwhile = () => {}): Promise<void> {
    for (const id of [1, 2, 3]) scene.kill(id);
    meanwhile();
    await scene.start(1, 2, 3);
    await scene.awaitCoordinator();
  }

  test.each(['kept', 'lost'])('yields the same groups after a restart when it is %s', async (what) => {
    const scene = await withHistory();
    const before = await scene.describeAllGroups(scene.coordinatorId);
    await restartAll(scene, () => {
      if (what === 'lost') for (const id of [1, 2, 3]) scene.stateStores(id).lose(STATE_STORE_DIR);
    });
    expect(await scene.describeAllGroups(scene.coordinatorId)).toEqual(before);
    const expectation = expect(readFrom(scene, scene.coordinatorId));
    if (what === 'lost') expectation.toBe(0);
    else expectation.toBeGreaterThan(20);
  });

  test('loses no group state when its writes fail', async () => {
    const scene = await threeBrokers();
    for (const id of [1, 2, 3]) scene.stateStores(id).failWrites();
    expect(await scene.commit(scene.coordinatorId, { ...GROUP, offset: 5 })).toBe('NONE');
    await scene.time.advance(2000);
    await restartAll(scene);
    expect(await scene.committed(scene.coordinatorId, 'g')).toBe(5);
    expect(readFrom(scene, scene.coordinatorId)).toBe(0);
    for (const id of [1, 2, 3]) scene.stateStores(id).failWrites(0);
    await scene.time.advance(11_000);
    expect(await scene.commit(scene.coordinatorId, { ...GROUP, offset: 6 })).toBe('NONE');
    await scene.time.advance(2000);
    await restartAll(scene);
    expect(await scene.committed(scene.coordinatorId, 'g')).toBe(6);
    expect(readFrom(scene, scene.coordinatorId)).toBeGreaterThan(1);
  });

  test('is ignored when it is ahead of the log', async () => {
    const scene = new GroupCoordinatorFixture();
    await scene.startGroups(1);
    expect(await scene.commit(1, { ...GROUP, offset: 5 })).toBe('NONE');
    await scene.time.advance(1000);
    scene.kill(1);
    // The log is lost but the store survives, so the store has state that is in no log.
    scene.replaceDisk(1, { sparesStores: true });
    await scene.start(1);
    scene.change({ leader: 1, isr: [1] });
    await scene.awaitCoordinator();
    expect(await scene.committed(1, 'g')).toBe(-1);
    expect(await scene.commit(1, { groupId: 'h', offset: 6 })).toBe('NONE');
    await scene.time.advance(1000);
    scene.kill(1);
    await scene.start(1);
    await scene.time.advance(1000);
    scene.change({ leader: 1, isr: [1] });
    await scene.awaitCoordinator();
    expect([await scene.committed(1, 'g'), await scene.committed(1, 'h')]).toEqual([-1, 6]);
    expect(readFrom(scene, 1)).toBe(1);
  });

  test.each(['running', 'down'])(
    'drops the state of a partition that was reassigned away while the broker was %s',
    async (when) => {
      const scene = await withHistory();
      const follower = other(scene);
      const rest = [1, 2, 3].filter((id) => id !== follower);
      if (when === 'down') scene.kill(follower);
      scene.change({ replicas: rest, isr: rest });
      if (when === 'down') await scene.start(follower);
      await scene.time.advance(1000);
      await scene.time.resolve(scene.broker(follower).server.stop());
      const store = await scene.time.resolve(scene.stateStores(follower).open(STATE_STORE_DIR));
      const range = { gte: Buffer.alloc(0), lt: Buffer.alloc(8, 0xff) };
      expect(await scene.time.resolve(store.range(range))).toEqual([]);
    },
  );
});

describe('metrics', () => {
  type Gauge = (name: string) => unknown;

  /** Creates a fixture whose gauges are read from the broker that starts last. */
  function measured(): { scene: GroupCoordinatorFixture; gauge: Gauge } {
    const read = new Map<string, () => unknown>();
    const gauge = (name: string, _help: string, value: () => unknown) => void read.set(name, value);
    return {
      scene: new GroupCoordinatorFixture({ meter: { ...noMeter, gauge } }),
      gauge: (name) => read.get(name)?.(),
    };
  }

  /** Produces three records to partition 0 of a topic, of which a group has consumed one. */
  async function withLag(scene: GroupCoordinatorFixture, replicas: readonly number[]): Promise<void> {
    scene.createTopic(replicas);
    await scene.time.advance(50);
    for (const value of ['a', 'b', 'c']) await scene.produced(replicas[0] ?? 0, [value]);
    expect(await scene.commit(scene.coordinatorId, { groupId: 'simple', offset: 1 })).toBe('NONE');
    await scene.time.advance(1000);
  }

  const labels = { consumergroup: 'simple', topic: 'events' };

  test('report groups and their lag', async () => {
    const { scene, gauge } = measured();
    await scene.startGroups(1);
    await withLag(scene, [1]);
    await scene.joinAlone(1, 'g');
    expect(gauge('kafka_consumergroup_lag')).toEqual([{ labels: { ...labels, partition: '0' }, value: 2 }]);
    expect(gauge('kafka_consumergroup_lag_sum')).toEqual([{ labels, value: 2 }]);
    expect(gauge('kafka_consumergroup_current_offset_sum')).toEqual([{ labels, value: 1 }]);
    expect(gauge('kafka_consumergroup_members')).toEqual([{ labels: { consumergroup: 'g' }, value: 1 }]);
    expect(gauge('kafka_coordinator_group_groupmetadatamanager_numgroups')).toBe(2);
  });

  test('report the lag of a partition that this broker only follows', async () => {
    const { scene, gauge } = measured();
    await scene.startGroups(1, 2);
    scene.change({ leader: 2 });
    await scene.awaitCoordinator();
    await withLag(scene, [1, 2]);
    expect(gauge('kafka_consumergroup_lag')).toEqual([{ labels: { ...labels, partition: '0' }, value: 2 }]);
  });

  test('omit the lag sum when the lag of one partition is unknown', async () => {
    const { scene, gauge } = measured();
    await scene.startGroups(1);
    await withLag(scene, [1]);
    const topics = [{ topic: 'events', partitions: [{ partition: 1, offset: 5, leaderEpoch: -1, metadata: '' }] }];
    expect(await scene.commit(1, { groupId: 'simple', offset: 5, topics })).toBe('NONE');
    await scene.time.advance(1000);
    expect(gauge('kafka_consumergroup_lag')).toEqual([{ labels: { ...labels, partition: '0' }, value: 2 }]);
    expect(gauge('kafka_consumergroup_lag_sum')).toEqual([]);
    expect(gauge('kafka_consumergroup_current_offset_sum')).toEqual([{ labels, value: 6 }]);
  });
});
