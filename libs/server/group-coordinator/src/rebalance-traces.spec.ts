import { createRecordingTracer } from '@milena/platform/testing';
import { TOPIC } from '@milena/replica-manager/testing';
import { GroupCoordinatorFixture, joining } from './testing/group-coordinator-fixture';
import { createGroupServer } from './testing/group-server';

const CLIENT = { groupId: 'g', clientId: 'spec', clientHost: '/127.0.0.1' };

async function setUp({ admits = true, ids = [1], config = {} } = {}) {
  const tracer = createRecordingTracer();
  const brokers = new GroupCoordinatorFixture(createGroupServer, {
    config,
    tracerOf: () => ({ ...tracer, admits: () => admits }),
  });
  await brokers.startGroups(...ids);
  brokers.createTopic([1]);
  await brokers.time.advance(1_000);
  const groups = brokers.groups(brokers.coordinatorId);
  const roots = () => tracer.spans.filter(({ name }) => name === 'group rebalance');
  const subscription = { topicNames: [TOPIC.name], rebalanceTimeoutMs: 3_600_000, owned: new Map() };
  return {
    tracer,
    brokers,
    groups,
    roots,
    lastOutline: () => tracer.outline(roots().at(-1)!),
    outcomes: () => roots().map(({ attributes, error }) => error ?? attributes['milena.rebalance.outcome']),
    heartbeat: (memberId: string, memberEpoch: number) =>
      brokers.time.resolve(
        groups.consumerHeartbeat({
          ...CLIENT,
          memberId,
          memberEpoch,
          ...(memberEpoch === 0 ? subscription : {}),
          mayDescribe: undefined,
        }),
      ),
  };
}

describe('the trace of a classic rebalance', () => {
  test('shows the members, the phases and the cause, and heartbeats add nothing', async () => {
    const { tracer, brokers, groups, roots, lastOutline } = await setUp();
    const { memberId, generationId } = await brokers.joinAlone(1, 'g');
    const count = tracer.spans.length;
    await brokers.time.resolve(groups.heartbeat({ groupId: 'g', memberId, generationId }));
    expect(tracer.spans).toHaveLength(count);
    // The first member does not rejoin.
    const joined = await brokers.time.resolve(groups.joinGroup(joining('g')), 60_000);
    await brokers.time.resolve(groups.syncGroup({ ...joined, groupId: 'g', assignments: [] }));
    expect(lastOutline()).toEqual([
      'group rebalance',
      '  join phase',
      '    member joins',
      '    member is removed',
      "  wait for the leader's SyncGroup",
      '  persist assignment',
    ]);
    expect(roots()[1]?.attributes).toMatchObject({
      'messaging.consumer.group.name': 'g',
      'milena.group.protocol': 'classic',
      'milena.group.epoch': 2,
      'milena.group.members': 1,
      'milena.rebalance.cause': `member ${joined.memberId} joined`,
      'milena.rebalance.outcome': 'stable',
    });
  });

  test('has a bounded number of member spans, and ends when the next rebalance starts', async () => {
    const { tracer, brokers, groups, outcomes } = await setUp();
    await brokers.time.resolve(Promise.all(Array.from({ length: 100 }, () => groups.joinGroup(joining('g')))));
    expect(tracer.spans.filter(({ name }) => name === 'member joins')).toHaveLength(20);
    expect(tracer.spans.find(({ name }) => name === 'join phase')?.attributes['milena.spans.omitted']).toBe(80);
    await brokers.time.advance(60_000);
    expect(outcomes()).toEqual(['superseded', 'empty']);
  });

  test('ends when the coordinator moves', async () => {
    const { tracer, brokers, groups, outcomes } = await setUp({ ids: [1, 2, 3] });
    await brokers.time.resolve(groups.joinGroup(joining('g')));
    brokers.change({ leader: (brokers.coordinatorId % 3) + 1 });
    await brokers.time.advance(1_000);
    expect(outcomes()).toEqual(['NOT_COORDINATOR']);
    expect(tracer.spans.filter(({ endMs }) => endMs === undefined)).toEqual([]);
  });

  test('is rate-limited', async () => {
    const { brokers, roots } = await setUp({ admits: false });
    await brokers.joinAlone(1, 'g');
    expect(roots()).toEqual([]);
  });
});

describe('the trace of a KIP-848 rebalance', () => {
  test('lasts until every member has reconciled, and heartbeats add nothing', async () => {
    const { tracer, brokers, roots, lastOutline, outcomes, heartbeat } = await setUp();
    const first = await heartbeat('a', 0);
    await brokers.time.advance(5_000);
    const second = await heartbeat('b', 0);
    expect(outcomes()).toEqual(['stable', undefined]);
    await heartbeat('a', first.memberEpoch);
    expect(lastOutline()).toEqual([
      'group rebalance',
      '  wait for target assignment',
      '  reconcile members',
      '    member reconciles',
      '    member reconciles',
      '  persist assignment',
    ]);
    expect(roots()[1]?.attributes).toMatchObject({
      'milena.group.protocol': 'consumer',
      'milena.group.epoch': second.memberEpoch,
      'milena.group.members': 2,
      'milena.rebalance.cause': 'member b joined',
    });
    const count = tracer.spans.length;
    await heartbeat('b', second.memberEpoch);
    expect(tracer.spans).toHaveLength(count);
  });

  test('names a session timeout as its cause', async () => {
    const { brokers, roots, outcomes, heartbeat } = await setUp();
    await heartbeat('a', 0);
    await brokers.time.advance(60_000);
    expect(outcomes()).toEqual(['stable', 'empty']);
    expect(roots()[1]?.attributes['milena.rebalance.cause']).toBe('member a fenced: session timeout expired');
  });

  test('is exported although a member never reconciles', async () => {
    const timeouts = ['session', 'max.session'].map((key) => [`group.consumer.${key}.timeout.ms`, '3600000'] as const);
    const { brokers, lastOutline, heartbeat } = await setUp({ config: Object.fromEntries(timeouts) });
    await heartbeat('a', 0);
    await brokers.time.advance(5_000);
    await heartbeat('b', 0);
    await brokers.time.advance(601_000);
    expect(lastOutline()).toEqual([
      'group rebalance [rebalance did not complete]',
      '  wait for target assignment',
      '  reconcile members [rebalance did not complete]',
      '    member reconciles',
      '    member has not reconciled',
    ]);
  });

  test('is also made for a share group', async () => {
    const { brokers, groups, roots, outcomes } = await setUp();
    const request = { ...CLIENT, memberId: 'a', memberEpoch: 0, topicNames: [TOPIC.name] };
    await brokers.time.resolve(groups.shareHeartbeat(request));
    expect([outcomes()[0], roots()[0]?.attributes['milena.group.protocol']]).toEqual(['stable', 'share']);
  });
});
