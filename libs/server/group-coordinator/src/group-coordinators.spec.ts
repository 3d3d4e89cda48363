import { OFFSETS_TOPIC } from '@milena/metadata';
import { noMeter } from '@milena/platform';
import {
  committing,
  GroupCoordinatorFixture,
  joining,
  pending,
  STATE_STORE_DIR,
} from './testing/group-coordinator-fixture';
import { createGroupServer } from './testing/group-server';

const GROUP = { groupId: 'g' };

/** Starts three brokers and waits for the group coordinator. */
async function threeBrokers(
  options: ConstructorParameters<typeof GroupCoordinatorFixture>[1] = {},
): Promise<GroupCoordinatorFixture> {
  const fixture = new GroupCoordinatorFixture(createGroupServer, options);
  await fixture.startGroups(1, 2, 3);
  return fixture;
}

/** Returns a broker that is a follower of the coordinator's partition. */
function other(fixture: GroupCoordinatorFixture): number {
  return [1, 2, 3].find((id) => id !== fixture.coordinatorId) ?? 0;
}

describe('coordinator lookup', () => {
  test('creates the offsets topic as configured on first use, once for concurrent lookups', async () => {
    const fixture = new GroupCoordinatorFixture(createGroupServer, { config: { 'offsets.topic.num.partitions': '5' } });
    await fixture.start(1, 2);
    const looking = [
      fixture.groups(1).locate('g'),
      fixture.groups(1).locate('h'),
      fixture.groups(2).locate('g'),
    ] as const;
    const [first, second] = await fixture.time.resolve(Promise.all(looking));
    expect([first.ok, second.ok]).toEqual([true, true]);
    await fixture.time.advance(10);
    expect((await fixture.time.resolve(fixture.groups(2).locate('g'))).ok).toBe(true);
    const topic = fixture.log.image.topicByName(OFFSETS_TOPIC);
    expect(topic?.partitionCount).toBe(5);
    expect(topic?.partition(0)?.replicas).toHaveLength(2);
    const config = fixture.log.image.config({ type: 'TOPIC', name: OFFSETS_TOPIC });
    expect(Object.fromEntries(config)).toMatchObject({ 'cleanup.policy': 'compact', 'segment.bytes': '104857600' });
  });

  test('fails while no controller responds, and other requests report that there is no coordinator', async () => {
    const fixture = new GroupCoordinatorFixture(createGroupServer);
    await fixture.start(1);
    fixture.controller.isDown = true;
    const located = await fixture.time.resolve(fixture.groups(1).locate('g'), 60_000);
    expect(located).toMatchObject({ ok: false, error: { code: 'COORDINATOR_NOT_AVAILABLE' } });
    expect(await fixture.commit(1, { ...GROUP, offset: 1 })).toBe('NOT_COORDINATOR');
  });

  test('works on every broker, but only the partition leader coordinates', async () => {
    const fixture = await threeBrokers();
    const located = await fixture.time.resolve(fixture.groups(other(fixture)).locate('g'));
    expect(located).toEqual({ ok: true, value: { nodeId: fixture.coordinatorId } });
    expect(await fixture.commit(other(fixture), { ...GROUP, offset: 1 })).toBe('NOT_COORDINATOR');
  });
});

describe('a coordinator', () => {
  test('acknowledges a commit once every in-sync replica has it', async () => {
    const fixture = await threeBrokers();
    const id = fixture.coordinatorId;
    for (const follower of [1, 2, 3]) if (follower !== id) fixture.network.block(`host${follower}`, `host${id}`);
    const response = pending(fixture.groups(id).commitOffsets(committing({ ...GROUP, offset: 5 })));
    await fixture.time.advance(1000);
    expect(response.value).toBeUndefined();
    expect(await fixture.committed(id, 'g')).toBe(-1);
    fixture.network.healAll();
    await fixture.time.runUntil(() => response.value !== undefined, 60_000);
    expect(response.value?.topics[0]?.partitions[0]?.error).toBe('NONE');
    expect(await fixture.committed(id, 'g')).toBe(5);
  });

  test('times out after offsets.commit.timeout.ms with a retriable error', async () => {
    const fixture = await threeBrokers();
    const id = fixture.coordinatorId;
    for (const follower of [1, 2, 3]) if (follower !== id) fixture.network.block(`host${follower}`, `host${id}`);
    const startedMs = fixture.time.nowMs();
    expect(await fixture.commit(id, { ...GROUP, offset: 5 })).toBe('COORDINATOR_NOT_AVAILABLE');
    expect(fixture.time.nowMs() - startedMs).toBeGreaterThanOrEqual(5000);
  });

  // Kafka 4.4 handles these requests as write operations without records (GroupCoordinatorService).
  describe('that cannot commit a write, as after it was deposed', () => {
    const stableOffsets = { ...GROUP, requireStable: true };

    async function withPendingWrite() {
      const fixture = await threeBrokers();
      const id = fixture.coordinatorId;
      const { memberId, generationId } = await fixture.joinAlone(id, 'g');
      const member = { ...GROUP, memberId, generationId };
      await fixture.commit(id, { ...member, offset: 4 });
      for (const follower of [1, 2, 3]) if (follower !== id) fixture.network.block(`host${follower}`, `host${id}`);
      const groups = fixture.groups(id);
      void groups.commitOffsets(committing({ ...member, offset: 5 }));
      return { fixture, groups, member };
    }

    test('fails OffsetFetch with require_stable, Heartbeat and LeaveGroup after offsets.commit.timeout.ms', async () => {
      const { fixture, groups, member } = await withPendingWrite();
      const responses = Promise.all([
        groups.fetchOffsets(stableOffsets),
        groups.heartbeat(member),
        groups.leaveGroup({ ...GROUP, members: [{ memberId: member.memberId }] }),
      ]);
      const errors = (await fixture.time.resolve(responses, 60_000)).map(({ error }) => error);
      expect(errors).toEqual(['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE', 'COORDINATOR_NOT_AVAILABLE']);
    });

    test('returns the pending offset to OffsetFetch with require_stable if the write is committed in time', async () => {
      const { fixture, groups } = await withPendingWrite();
      const response = pending(groups.fetchOffsets(stableOffsets));
      await fixture.time.advance(1000);
      expect(response.value).toBeUndefined();
      fixture.network.healAll();
      await fixture.time.runUntil(() => response.value !== undefined, 60_000);
      expect(response.value?.topics[0]?.partitions[0]?.offset).toBe(5);
    });
  });

  test('responds at once in a single-broker cluster', async () => {
    const fixture = new GroupCoordinatorFixture(createGroupServer);
    await fixture.startGroups(1);
    await fixture.joinAlone(1, 'g');
    expect(await fixture.commit(1, { groupId: 'simple', offset: 7 })).toBe('NONE');
    expect(await fixture.committed(1, 'simple')).toBe(7);
  });

  test('detects a member that stops sending heartbeats', async () => {
    const fixture = await threeBrokers();
    const id = fixture.coordinatorId;
    await fixture.joinAlone(id, 'g');
    await fixture.time.advance(9_900);
    expect(await fixture.time.resolve(fixture.groups(id).describeGroup('g'))).toMatchObject({ state: 'Stable' });
    await fixture.time.advance(200);
    expect(await fixture.time.resolve(fixture.groups(id).describeGroup('g'))).toMatchObject({
      state: 'Empty',
      members: [],
    });
  });

  test('deletes the committed offsets of a deleted topic', async () => {
    const fixture = await threeBrokers();
    fixture.createTopic([1]);
    await fixture.time.advance(50);
    expect(await fixture.commit(fixture.coordinatorId, { ...GROUP, offset: 5 })).toBe('NONE');
    const id = fixture.log.image.topicByName('events')?.id;
    fixture.log.append([{ type: 'RemoveTopicRecord', topicId: id! }]);
    await fixture.time.advance(100);
    expect(await fixture.committed(fixture.coordinatorId, 'g')).toBe(-1);
  });
});

describe('when leadership moves', () => {
  test('offsets and members move with it: there is no rebalance and no committed offset is lost', async () => {
    const fixture = await threeBrokers();
    const { memberId, generationId } = await fixture.joinAlone(fixture.coordinatorId, 'g');
    const member = { ...GROUP, memberId, generationId };
    expect(await fixture.commit(fixture.coordinatorId, { ...member, offset: 5 })).toBe('NONE');
    const before = await fixture.describeAllGroups(fixture.coordinatorId);
    fixture.change({ leader: other(fixture) });
    await fixture.awaitCoordinator();
    expect(await fixture.describeAllGroups(fixture.coordinatorId)).toEqual(before);
    const heartbeat = await fixture.time.resolve(fixture.groups(fixture.coordinatorId).heartbeat(member));
    expect(heartbeat.error).toBe('NONE');
    expect(await fixture.commit(fixture.coordinatorId, { ...member, offset: 6 })).toBe('NONE');
    expect(await fixture.committed(fixture.coordinatorId, 'g')).toBe(6);
  });

  test('offsets and members also survive when the coordinator was killed', async () => {
    const fixture = await threeBrokers();
    const killed = fixture.coordinatorId;
    await fixture.joinAlone(killed, 'g');
    expect(await fixture.commit(killed, { groupId: 'simple', offset: 5 })).toBe('NONE');
    const next = other(fixture);
    fixture.kill(killed);
    fixture.change({ leader: next, isr: [1, 2, 3].filter((id) => id !== killed) });
    await fixture.awaitCoordinator();
    expect(await fixture.committed(next, 'simple')).toBe(5);
    expect(await fixture.time.resolve(fixture.groups(next).describeGroup('g'))).toMatchObject({ state: 'Stable' });
  });

  test('requests waiting at the old coordinator get NOT_COORDINATOR at once', async () => {
    const fixture = await threeBrokers();
    const id = fixture.coordinatorId;
    const { memberId, generationId } = await fixture.joinAlone(id, 'g');
    const second = pending(fixture.groups(id).joinGroup(joining('g')));
    for (const follower of [1, 2, 3]) if (follower !== id) fixture.network.block(`host${id}`, `host${follower}`);
    const commit = pending(
      fixture.groups(id).commitOffsets(committing({ ...GROUP, memberId, generationId, offset: 9 })),
    );
    await fixture.time.advance(10);
    expect([second.value, commit.value]).toEqual([undefined, undefined]);
    fixture.change({ leader: other(fixture) });
    await fixture.time.advance(5);
    expect(second.value?.error).toBe('NOT_COORDINATOR');
    expect(commit.value?.topics[0]?.partitions[0]?.error).toBe('NOT_COORDINATOR');
    fixture.network.healAll();
    await fixture.awaitCoordinator();
    expect(await fixture.committed(fixture.coordinatorId, 'g')).toBe(-1);
  });

  test('a re-elected coordinator neither fails waiting requests nor reloads its state', async () => {
    const fixture = await threeBrokers();
    const id = fixture.coordinatorId;
    const { memberId, generationId } = await fixture.joinAlone(id, 'g');
    const second = pending(fixture.groups(id).joinGroup(joining('g')));
    for (const follower of [1, 2, 3]) if (follower !== id) fixture.network.block(`host${follower}`, `host${id}`);
    const commit = pending(
      fixture.groups(id).commitOffsets(committing({ ...GROUP, memberId, generationId, offset: 9 })),
    );
    await fixture.time.advance(10);
    fixture.change({ leader: id });
    await fixture.time.advance(5);
    expect(await fixture.errorAt(id)).toBe('NONE');
    expect([second.value, commit.value]).toEqual([undefined, undefined]);
    fixture.network.healAll();
    await fixture.time.runUntil(() => commit.value !== undefined, 60_000);
    expect(commit.value?.topics[0]?.partitions[0]?.error).toBe('NONE');
    const again = pending(fixture.groups(id).joinGroup(joining('g', memberId)));
    await fixture.time.runUntil(() => second.value !== undefined && again.value !== undefined, 60_000);
    expect([second.value?.error, again.value?.error]).toEqual(['NONE', 'NONE']);
    expect(await fixture.commit(id, { ...GROUP, memberId, generationId: generationId + 1, offset: 10 })).toBe(
      'REBALANCE_IN_PROGRESS',
    );
    expect(await fixture.committed(id, 'g')).toBe(9);
  });

  test('the next coordinator deletes the offsets of a topic that was deleted while it was loading', async () => {
    const fixture = await threeBrokers();
    fixture.createTopic([1]);
    expect(await fixture.commit(fixture.coordinatorId, { ...GROUP, offset: 5 })).toBe('NONE');
    const next = other(fixture);
    for (const id of [1, 2, 3]) if (id !== next) fixture.network.block(`host${id}`, `host${next}`);
    fixture.change({ leader: next });
    await fixture.time.advance(50);
    fixture.log.append([{ type: 'RemoveTopicRecord', topicId: fixture.log.image.topicByName('events')!.id }]);
    await fixture.time.advance(50);
    expect(await fixture.committed(next, 'g')).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    fixture.network.healAll();
    await fixture.awaitCoordinator();
    await fixture.time.advance(1_000);
    expect(await fixture.committed(next, 'g')).toBe(-1);
  });

  test('the new coordinator serves no requests until everything that it loaded is committed', async () => {
    const fixture = await threeBrokers();
    expect(await fixture.commit(fixture.coordinatorId, { ...GROUP, offset: 5 })).toBe('NONE');
    const next = other(fixture);
    for (const id of [1, 2, 3]) if (id !== next) fixture.network.block(`host${id}`, `host${next}`);
    fixture.change({ leader: next });
    await fixture.time.advance(50);
    expect(await fixture.committed(next, 'g')).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    expect(await fixture.commit(next, { ...GROUP, offset: 6 })).toBe('COORDINATOR_LOAD_IN_PROGRESS');
    // Clients do not expect COORDINATOR_LOAD_IN_PROGRESS from these two APIs: Heartbeat succeeds, and SyncGroup makes
    // the member rejoin.
    const member = { ...GROUP, memberId: 'm', generationId: 1 };
    expect((await fixture.groups(next).heartbeat(member)).error).toBe('NONE');
    expect((await fixture.groups(next).syncGroup({ ...member, assignments: [] })).error).toBe('REBALANCE_IN_PROGRESS');
    expect(await fixture.time.resolve(fixture.groups(next).listGroups({ states: [], types: [] }))).toMatchObject({
      error: 'COORDINATOR_LOAD_IN_PROGRESS',
    });
    fixture.network.healAll();
    await fixture.awaitCoordinator();
    expect(await fixture.committed(next, 'g')).toBe(5);
  });
});

/** Sets up a coordinator with some groups and offsets, applied on every replica. */
async function withHistory(): Promise<GroupCoordinatorFixture> {
  const fixture = await threeBrokers();
  const id = fixture.coordinatorId;
  await fixture.joinAlone(id, 'g');
  for (let offset = 1; offset <= 20; offset += 1) await fixture.commit(id, { groupId: `simple-${offset % 3}`, offset });
  await fixture.time.resolve(fixture.groups(id).deleteGroups(['simple-0']));
  await fixture.time.advance(2000);
  return fixture;
}

/** Returns the offset from which a broker replayed the log when it last became coordinator. */
function readFrom(fixture: GroupCoordinatorFixture, id: number): unknown {
  const lines = fixture.broker(id).logger.lines.filter(({ message }) => message === 'started coordinating groups');
  return lines.at(-1)?.facts.readFrom;
}

describe('a follower', () => {
  test('keeps up with committed records and replays only the rest when elected, as does a former leader', async () => {
    const fixture = await withHistory();
    const first = fixture.coordinatorId;
    const before = await fixture.describeAllGroups(first);
    // Make the state stores unusable, so that the state can only come from memory.
    for (const id of [1, 2, 3]) fixture.stateStores(id).failWrites();
    for (const leader of [other(fixture), first]) {
      fixture.change({ leader });
      await fixture.awaitCoordinator();
      expect(await fixture.describeAllGroups(leader)).toEqual(before);
      expect(readFrom(fixture, leader)).toBeGreaterThan(20);
    }
  });

  test('discards its standby state when its log is truncated below it', async () => {
    const fixture = new GroupCoordinatorFixture(createGroupServer);
    await fixture.startGroups(1, 2);
    const [first, second] = fixture.coordinatorId === 1 ? [1, 2] : [2, 1];
    fixture.network.block(`host${second}`, `host${first}`);
    fixture.network.block(`host${first}`, `host${second}`);
    fixture.change({ isr: [first] });
    expect(await fixture.commit(first, { ...GROUP, offset: 5 })).toBe('NONE');
    // An unclean election: the offsets that only the first broker had are lost.
    fixture.change({ leader: second, isr: [second] });
    await fixture.time.advance(5);
    fixture.network.healAll();
    await fixture.awaitCoordinator();
    expect(await fixture.commit(second, { groupId: 'h', offset: 6 })).toBe('NONE');
    await fixture.time.advance(2000);
    fixture.change({ leader: first, isr: [first, second] });
    await fixture.awaitCoordinator();
    expect([await fixture.committed(first, 'g'), await fixture.committed(first, 'h')]).toEqual([-1, 6]);
  });
});

describe('the state store', () => {
  /** Kills all brokers, runs `meanwhile`, and restarts them. */
  async function restartAll(fixture: GroupCoordinatorFixture, meanwhile = () => {}): Promise<void> {
    for (const id of [1, 2, 3]) fixture.kill(id);
    meanwhile();
    await fixture.start(1, 2, 3);
    await fixture.awaitCoordinator();
  }

  test.each(['kept', 'lost'])('yields the same groups after a restart when it is %s', async (what) => {
    const fixture = await withHistory();
    const before = await fixture.describeAllGroups(fixture.coordinatorId);
    await restartAll(fixture, () => {
      if (what === 'lost') for (const id of [1, 2, 3]) fixture.stateStores(id).lose(STATE_STORE_DIR);
    });
    expect(await fixture.describeAllGroups(fixture.coordinatorId)).toEqual(before);
    const expectation = expect(readFrom(fixture, fixture.coordinatorId));
    if (what === 'lost') expectation.toBe(0);
    else expectation.toBeGreaterThan(20);
  });

  test('loses no group state when its writes fail', async () => {
    const fixture = await threeBrokers();
    for (const id of [1, 2, 3]) fixture.stateStores(id).failWrites();
    expect(await fixture.commit(fixture.coordinatorId, { ...GROUP, offset: 5 })).toBe('NONE');
    await fixture.time.advance(2000);
    await restartAll(fixture);
    expect(await fixture.committed(fixture.coordinatorId, 'g')).toBe(5);
    expect(readFrom(fixture, fixture.coordinatorId)).toBe(0);
    for (const id of [1, 2, 3]) fixture.stateStores(id).failWrites(0);
    await fixture.time.advance(11_000);
    expect(await fixture.commit(fixture.coordinatorId, { ...GROUP, offset: 6 })).toBe('NONE');
    await fixture.time.advance(2000);
    await restartAll(fixture);
    expect(await fixture.committed(fixture.coordinatorId, 'g')).toBe(6);
    expect(readFrom(fixture, fixture.coordinatorId)).toBeGreaterThan(1);
  });

  test('is ignored when it is ahead of the log', async () => {
    const fixture = new GroupCoordinatorFixture(createGroupServer);
    await fixture.startGroups(1);
    expect(await fixture.commit(1, { ...GROUP, offset: 5 })).toBe('NONE');
    await fixture.time.advance(1000);
    fixture.kill(1);
    // The log is lost but the store survives, so the store has state that is in no log.
    fixture.replaceDisk(1, { sparesStores: true });
    await fixture.start(1);
    fixture.change({ leader: 1, isr: [1] });
    await fixture.awaitCoordinator();
    expect(await fixture.committed(1, 'g')).toBe(-1);
    expect(await fixture.commit(1, { groupId: 'h', offset: 6 })).toBe('NONE');
    await fixture.time.advance(1000);
    fixture.kill(1);
    await fixture.start(1);
    await fixture.time.advance(1000);
    fixture.change({ leader: 1, isr: [1] });
    await fixture.awaitCoordinator();
    expect([await fixture.committed(1, 'g'), await fixture.committed(1, 'h')]).toEqual([-1, 6]);
    expect(readFrom(fixture, 1)).toBe(1);
  });

  test.each(['running', 'down'])(
    'drops the state of a partition that was reassigned away while the broker was %s',
    async (when) => {
      const fixture = await withHistory();
      const follower = other(fixture);
      const rest = [1, 2, 3].filter((id) => id !== follower);
      if (when === 'down') fixture.kill(follower);
      fixture.change({ replicas: rest, isr: rest });
      if (when === 'down') await fixture.start(follower);
      await fixture.time.advance(1000);
      await fixture.time.resolve(fixture.broker(follower).server.stop());
      const store = await fixture.time.resolve(fixture.stateStores(follower).open(STATE_STORE_DIR));
      const range = { gte: Buffer.alloc(0), lt: Buffer.alloc(8, 0xff) };
      expect(await fixture.time.resolve(store.range(range))).toEqual([]);
    },
  );
});

describe('metrics', () => {
  type Gauge = (name: string) => unknown;

  /** Creates a fixture whose gauges are read from the broker that starts last. */
  function measured(): { fixture: GroupCoordinatorFixture; gauge: Gauge } {
    const read = new Map<string, () => unknown>();
    const gauge = (name: string, _help: string, value: () => unknown) => void read.set(name, value);
    return {
      fixture: new GroupCoordinatorFixture(createGroupServer, { meter: { ...noMeter, gauge } }),
      gauge: (name) => read.get(name)?.(),
    };
  }

  /** Produces three records to partition 0 of a topic, of which a group has consumed one. */
  async function withLag(fixture: GroupCoordinatorFixture, replicas: readonly number[]): Promise<void> {
    fixture.createTopic(replicas);
    await fixture.time.advance(50);
    for (const value of ['a', 'b', 'c']) await fixture.produced(replicas[0] ?? 0, [value]);
    expect(await fixture.commit(fixture.coordinatorId, { groupId: 'simple', offset: 1 })).toBe('NONE');
    await fixture.time.advance(1000);
  }

  const labels = { consumergroup: 'simple', topic: 'events' };

  test('report groups and their offsets', async () => {
    const { fixture, gauge } = measured();
    await fixture.startGroups(1);
    await withLag(fixture, [1]);
    await fixture.joinAlone(1, 'g');
    expect(gauge('kafka_consumergroup_current_offset')).toEqual([{ labels: { ...labels, partition: '0' }, value: 1 }]);
    expect(gauge('kafka_consumergroup_current_offset_sum')).toEqual([{ labels, value: 1 }]);
    expect(gauge('kafka_consumergroup_members')).toEqual([{ labels: { consumergroup: 'g' }, value: 1 }]);
    expect(gauge('kafka_coordinator_group_groupmetadatamanager_numgroups')).toBe(2);
  });
});
