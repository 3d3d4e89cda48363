import { consumerAssignment, consumerSubscription } from '@milena/kafka-protocol';
import type { JoinGroupRequest } from './membership-requests';
import { CONSUMER_GROUPS } from './testing/fixtures';
import { Scenario } from './testing/scenario';
import { applicationOf } from './testing/streams-application';

const groupId = 'g';
const topics = ['t'];
const JOINING = { groupId, memberEpoch: 0, rebalanceTimeoutMs: 5_000, topicNames: topics, owned: new Map() };

type Step = (scenario: Scenario) => void;

function stableClassic(scenario: Scenario, userData: Buffer | null, protocolType = 'consumer'): void {
  scenario.join('a', { groupId, topics, protocolType });
  scenario.wait(1);
  const assignment = consumerAssignment.encode(0, { assignedPartitions: [{ topic: 't', partitions: [0] }], userData });
  const member = scenario.client('a');
  scenario.sync('a', { groupId, ...member, assignments: [{ memberId: member.memberId, assignment }] });
}

const GROUPS = {
  classic: (scenario) => stableClassic(scenario, null),
  'classic with empty user data': (scenario) => stableClassic(scenario, Buffer.alloc(0)),
  'classic with user data': (scenario) => stableClassic(scenario, Buffer.of(1)),
  'rebalancing classic with user data': (scenario) => {
    stableClassic(scenario, Buffer.of(1));
    scenario.join('b', { groupId, topics });
  },
  'classic in its first rebalance': (scenario) => scenario.join('a', { groupId, topics }),
  'Kafka Streams in its first rebalance': (scenario) =>
    scenario.join('a', { groupId, topics, protocols: [{ name: 'stream', metadata: Buffer.alloc(0) }] }),
  'Kafka Connect': (scenario) => stableClassic(scenario, null, 'connect'),
  'empty classic': (scenario) => {
    stableClassic(scenario, Buffer.of(1));
    scenario.leave({ groupId, members: [scenario.client('a')] });
  },
  consumer: (scenario) => scenario.consume('a', JOINING),
  'empty consumer': (scenario) => {
    scenario.consume('a', JOINING);
    scenario.consume('a', { groupId, memberEpoch: -1 });
  },
  share: (scenario) => scenario.share('a', { groupId, topicNames: topics }),
  'empty share': (scenario) => {
    scenario.share('a', { groupId, topicNames: topics });
    scenario.share('a', { groupId, memberEpoch: -1 });
  },
  streams: (scenario) => scenario.stream('a', { groupId, joins: 'p', saysTasks: false, shutsDown: false }),
  'empty streams': (scenario) => {
    scenario.stream('a', { groupId, joins: 'p', saysTasks: false, shutsDown: false });
    scenario.stream('a', { groupId, memberEpoch: -1, saysTasks: false, shutsDown: false });
  },
} satisfies Record<string, Step>;

const EMPTY = ['empty classic', 'empty consumer', 'empty streams'] as const;
const CLASSIC_CONSUMERS = ['classic', 'classic with empty user data', 'classic in its first rebalance'] as const;
const OFFSETS = [{ topic: 't', partitions: [{ partition: 0, offset: 1, leaderEpoch: -1, metadata: '' }] }];

/** Requests of client `x`, each with the only groups that it may change. */
const REQUESTS: Record<string, { readonly send: Step; readonly changes: readonly (keyof typeof GROUPS)[] }> = {
  'a joining consumer': {
    send: (scenario) => scenario.consume('x', JOINING),
    changes: [...CLASSIC_CONSUMERS, 'empty classic', 'consumer', 'empty consumer'],
  },
  'a joining consumer with an unknown assignor': {
    send: (scenario) => scenario.consume('x', { ...JOINING, serverAssignor: 'unknown' }),
    changes: [],
  },
  'a consumer with an epoch': { send: (scenario) => scenario.consume('x', { groupId, memberEpoch: 1 }), changes: [] },
  'a leaving consumer': { send: (scenario) => scenario.consume('x', { groupId, memberEpoch: -1 }), changes: [] },
  'a joining share consumer': {
    send: (scenario) => scenario.share('x', { groupId, topicNames: topics }),
    changes: ['share', 'empty share'],
  },
  'a share consumer with an epoch': {
    send: (scenario) => scenario.share('x', { groupId, memberEpoch: 1 }),
    changes: [],
  },
  'new share group offsets': {
    send: (scenario) => scenario.shareStatesInitialized(groupId, [{ topic: 't', partitions: [0] }]),
    changes: ['share', 'empty share'],
  },
  'a joining stream thread': {
    send: (scenario) => scenario.stream('x', { groupId, joins: 'q', saysTasks: false, shutsDown: false }),
    changes: ['empty classic', 'streams', 'empty streams'],
  },
  'a stream thread with an epoch': {
    send: (scenario) => scenario.stream('x', { groupId, memberEpoch: 1, saysTasks: false, shutsDown: false }),
    changes: [],
  },
  'a JoinGroup of a new protocol type': {
    send: (scenario) => scenario.join('x', { groupId, topics, protocolType: 'other' }),
    changes: EMPTY,
  },
  'a JoinGroup without a protocol type': {
    send: (scenario) => scenario.join('x', { groupId, topics, protocolType: '' }),
    changes: [],
  },
  'a JoinGroup without protocols': {
    send: (scenario) => scenario.join('x', { groupId, topics, protocols: [] }),
    changes: [],
  },
  'a JoinGroup of an unknown member': {
    send: (scenario) => scenario.join('x', { groupId, topics, protocolType: 'other', memberId: 'x' }),
    changes: [],
  },
  'a LeaveGroup': { send: (scenario) => scenario.leave({ groupId, members: [{ memberId: 'x' }] }), changes: [] },
  'a commit of an unknown member': {
    send: (scenario) => scenario.commit('x', { groupId, memberId: 'x', generationId: 1, topics: OFFSETS }),
    changes: [],
  },
};

function newScenario(): Scenario {
  const scenario = new Scenario();
  scenario.setTopics(new Map([['t', 2]]));
  scenario.threads.setApplication(groupId, applicationOf(['0<t'], 0));
  return scenario;
}

function outputOf(scenario: Scenario, step: Step): readonly string[] {
  scenario.lines.length = 0;
  step(scenario);
  return scenario.lines.splice(0);
}

function describeAsEveryType(scenario: Scenario): void {
  scenario.list([], []);
  scenario.describe(groupId);
  scenario.describeConsumers(groupId);
  scenario.describeStreams(groupId);
}

describe('a group id that is used with several protocols', () => {
  it.each(Object.entries(REQUESTS))('is changed by %s only where that is allowed', (_, { send, changes }) => {
    const changed = Object.entries(GROUPS).filter(([, create]) => {
      const scenario = newScenario();
      create(scenario);
      const before = outputOf(scenario, describeAsEveryType);
      const hasWritten = outputOf(scenario, send).some((line) => /^[+-] /.test(line));
      return hasWritten || outputOf(scenario, describeAsEveryType).join() !== before.join();
    });
    expect(changed.map(([name]) => name).sort()).toEqual([...changes].sort());
  });

  it('rejects the upgrade of a group whose assignment has user data with GROUP_ID_NOT_FOUND', () => {
    const scenario = newScenario();
    GROUPS['classic with user data'](scenario);
    expect(outputOf(scenario, () => scenario.consume('x', JOINING))).toEqual([
      expect.stringContaining('x: GROUP_ID_NOT_FOUND'),
    ]);
  });

  it('is downgraded when a classic member replaces the last static member of the consumer protocol', () => {
    const scenario = newScenario();
    scenario.consume('a', { ...JOINING, instanceId: 'i' });
    scenario.consume('a', { groupId, memberEpoch: -2, instanceId: 'i' });
    scenario.join('b', { groupId, topics, groupInstanceId: 'i' });
    expect(outputOf(scenario, () => scenario.describe(groupId))).toEqual([expect.stringContaining('[i-1 i')]);
  });

  it('is downgraded although the common protocol has a subscription with a negative version', () => {
    const scenario = newScenario();
    const valid = consumerSubscription.encode(0, { topics });
    const common = { name: 'common', metadata: Buffer.of(0xff, 0xff) };
    scenario.consume('n', JOINING);
    for (const name of ['a', 'b']) {
      scenario.join(name, { groupId, topics, protocols: [{ name, metadata: valid }, common] });
    }
    expect(outputOf(scenario, () => scenario.consume('n', { groupId, memberEpoch: -1 }))).toContain('n: epoch -1');
  });
});

describe('group.consumer.migration.policy', () => {
  function withPolicy(canUpgrade: boolean, canDowngrade: boolean): Scenario {
    const scenario = new Scenario({ consumerGroups: { ...CONSUMER_GROUPS, canUpgrade, canDowngrade } });
    scenario.setTopics(new Map([['t', 2]]));
    return scenario;
  }

  it.each([{}, { requiresKnownMemberId: true }, { groupInstanceId: 'i' }])(
    'disabled rejects a classic member %j of a consumer group',
    (request) => {
      const scenario = withPolicy(false, false);
      scenario.consume('a', { ...JOINING, instanceId: 'i' });
      expect(outputOf(scenario, () => scenario.join('x', { groupId, topics, ...request }))).toEqual([
        expect.stringContaining('x: INCONSISTENT_GROUP_PROTOCOL'),
      ]);
    },
  );

  it.each([
    ['upgrade', true, false, 'consumer'],
    ['downgrade', false, true, 'consumer'],
    ['disabled', false, false, 'empty consumer'],
  ] as const)('%s admits a classic member (%s, %s) to the group: %s', (_, canUpgrade, canDowngrade, group) => {
    const scenario = withPolicy(canUpgrade, canDowngrade);
    GROUPS[group](scenario);
    scenario.join('x', { groupId, topics });
    scenario.wait(1);
    expect(scenario.lines).toContainEqual(expect.stringContaining('x: joined'));
  });
});

describe('LeaveGroup for a consumer group', () => {
  it('returns no member id for a static member that the request names by its instance id only', () => {
    const scenario = new Scenario({});
    scenario.consume('a', { ...JOINING, instanceId: 'instance' });
    scenario.leave({ groupId, members: [{ memberId: '', groupInstanceId: 'instance' }] });
    expect(scenario.lines.at(-1)).toBe('left: instance NONE');
  });
});

describe('JoinGroup for a consumer group', () => {
  function joinResponses(request: Partial<JoinGroupRequest>): readonly string[] {
    const scenario = new Scenario({});
    scenario.consume('a', JOINING);
    return outputOf(scenario, () => scenario.join('x', { groupId, topics, ...request }));
  }

  it('issues a member id before it parses the subscription', () => {
    const protocols = [{ name: 'range', metadata: Buffer.of(0) }];
    expect(joinResponses({ protocols, requiresKnownMemberId: true })).toEqual([
      expect.stringContaining('MEMBER_ID_REQUIRED'),
    ]);
  });

  it('returns no member id with any other error', () => {
    expect(joinResponses({ memberId: 'claimed', protocolType: 'connect' })).toEqual(['x: INCONSISTENT_GROUP_PROTOCOL']);
  });
});
