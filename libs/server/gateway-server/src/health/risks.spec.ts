// The findings about a cluster that works now, but would not survive a failure that it could survive.
import fc from 'fast-check';
import type { MetadataRecord } from '@milena/metadata';
import { broker, testUuid, topic, topicConfig } from '../testing/gateway-fixture';
import { change, cluster, codes, health, healthOf, type Scenario } from '../testing/health-scenario';

const DAY_MS = 86_400_000;
const placed = (replicas: readonly number[], fields: object = {}) =>
  change({
    replicas,
    isr: replicas,
    leader: replicas[0],
    directories: replicas.map((id) => testUuid(200 + id)),
    ...fields,
  });
const brokerWith = (id: number, fields: object) => ({ ...broker(id), ...fields }) as MetadataRecord;
const firstOf = async (scenario: Scenario) => (await health(scenario)).findings?.[0];

describe('the quorum', () => {
  it.each([
    [1, ['QUORUM_TOO_SMALL']],
    [2, ['QUORUM_TOO_SMALL']],
    [3, []],
    [4, []],
  ])('of %i voters', async (count, expected) => {
    expect(codes(await health({ voterLagsMs: Array<number>(count).fill(0) }))).toEqual(expected);
  });

  it('may have one voter, but not two, while all brokers share a host', async () => {
    const listeners = [{ name: 'INTERNAL', host: 'broker1', port: 9094, securityProtocol: 'PLAINTEXT' }];
    const records = [brokerWith(2, { listeners })];
    expect(codes(await health({ records, voterLagsMs: [0] }))).toEqual([]);
    expect(codes(await health({ records, voterLagsMs: [0, 0] }))).toEqual(['QUORUM_TOO_SMALL']);
  });

  it('lacks a running controller that only observes', async () => {
    const found = await health({ voterLagsMs: [0, 0], observerLagsMs: { 1: 0, 104: 0 }, nodes: { 1: {}, 104: {} } });
    expect(codes(found)).toEqual(['CONTROLLER_NOT_VOTER', 'QUORUM_TOO_SMALL < CONTROLLER_NOT_VOTER']);
    expect(found.findings?.[0]?.action).toContain('`milena quorum add-controller 104 --endpoint controller104:9093`');
  });

  it('does not lack a controller that has stopped, or that observed with an earlier disk', async () => {
    expect(codes(await health({ observerLagsMs: { 104: 0, 103: 60_000 }, nodes: { 103: {} } }))).toEqual([]);
  });

  it('does not lack a voter that has just observed with a temporary directory id', async () => {
    expect(codes(await health({ observerLagsMs: { 103: 2000 }, nodes: { 103: {} } }))).toEqual([]);
  });

  it('expects the old disk of a controller', async () => {
    const found = await health({ voterLagsMs: [0, 0, 11_000], observerLagsMs: { 103: 0 }, nodes: { 103: {} } });
    expect(codes(found)).toEqual(['CONTROLLER_NOT_VOTER', 'CONTROLLER_BEHIND < CONTROLLER_NOT_VOTER']);
    expect(found.findings?.[0]?.action).toContain(
      '`milena quorum replace-controller 103 --endpoint controller103:9093`',
    );
  });
});

describe('a topic with one replica', () => {
  it('is reported with a factor that the brokers allow, also while it moves', async () => {
    for (const record of [placed([1]), placed([1, 2], { isr: [1], addingReplicas: [2], removingReplicas: [1] })]) {
      expect(await firstOf({ records: [record] })).toMatchObject({
        code: 'SINGLE_REPLICA_TOPICS',
        action: expect.stringMatching(/then run `milena topic set-replication-factor orders 2 --wait`/),
      });
    }
  });

  it('is healthy on the only broker, or if its config accepts one copy', async () => {
    const unregistered = { type: 'UnregisterBrokerRecord', brokerId: 2, brokerEpoch: 1 } as MetadataRecord;
    for (const record of [unregistered, topicConfig('orders', 'min.insync.replicas', '1')])
      expect(codes(await health({ records: [placed([1]), record] }))).toEqual([]);
  });

  it.each([
    [3, 'INTERNAL_TOPIC_REPLICATION'],
    [1, 'SINGLE_REPLICA_TOPICS'],
  ])('is reported once if it is internal and configured with factor %i', async (factor, code) => {
    const records = [
      ...topic('__transaction_state', 2, [1]),
      placed([1], { topicId: testUuid(2) }),
      topicConfig('__transaction_state', 'min.insync.replicas', '1'),
    ];
    const report = { transactionStateReplicationFactor: factor };
    expect(codes(await health({ records, brokers: { 1: report, 2: report } }))).toEqual([code]);
  });
});

describe('machines', () => {
  /** Brokers from id 1, each given as `machine` or `machine/rack`. */
  const scenario = (locations: readonly string[], ...records: MetadataRecord[]): Scenario => ({
    records: [
      ...locations.map((each, index) =>
        brokerWith(index + 1, { machineId: each.split('/')[0], rack: each.split('/')[1] }),
      ),
      ...records,
    ],
    brokers: Object.fromEntries(locations.map((_, index) => [index + 1, {}])),
  });

  it.each([
    [['x', 'x', 'y'], [1, 2], ['REPLICAS_SHARE_MACHINE']],
    [['x', 'x', 'y'], [1, 3], []],
    [['x', 'x', 'x'], [1, 2, 3], []],
    [['x', 'x', 'x'], [1], []],
    [['x/a', 'x/b', 'y/c'], [1, 3], ['MACHINE_IN_SEVERAL_RACKS']],
    [['x/a', 'y/a', 'z/a', 'w/b', 'w/b'], [1, 2, 3, 4], []],
  ])('%j with the replicas %j: %j', async (locations, replicas, expected) => {
    expect(codes(await health(scenario(locations, placed(replicas))))).toEqual(expected);
  });

  it('are not shared by a replica that moves between their brokers', async () => {
    const moving = placed([2, 3, 1], { isr: [3, 1], leader: 1, addingReplicas: [2], removingReplicas: [1] });
    expect(codes(await health(scenario(['x', 'x', 'y'], moving)))).toEqual([]);
  });

  it.each([
    [[1, 2], /^Review the moves .* --execute`\.$/],
    [[1, 2, 3], /^Topic orders has more replicas .* `milena topic set-replication-factor orders 2 --wait`\.$/],
  ])('that the replicas %j share get a remedy that can work', async (replicas, action) => {
    expect((await firstOf(scenario(['x', 'x', 'y'], placed(replicas))))?.action).toMatch(action);
  });
});

describe('replicas in one rack', () => {
  const scenario = (racks: readonly (string | undefined)[], ...records: MetadataRecord[]): Scenario => ({
    records: [...racks.map((rack, index) => brokerWith(index + 1, { rack })), ...records],
    brokers: Object.fromEntries(racks.map((_, index) => [index + 1, {}])),
  });

  it.each([
    [['a', 'a', 'b'], [1, 2], true],
    [['a', 'a', 'b'], [1, 3], false],
    [['a', 'a', 'b'], [1, 2, 3], false],
    [['a', 'a', 'b', 'b'], [1, 2, 3], false],
    [['a', 'a', 'b', 'c'], [1, 2, 3], true],
    [['a', 'a', 'a'], [1, 2], false],
    [[undefined, undefined, 'b', 'c'], [1, 2], false],
  ])('with the racks %j and the replicas %j: %s', async (racks, replicas, isReported) => {
    expect(codes(await health(scenario(racks, placed(replicas))))).toEqual(isReported ? ['REPLICAS_SHARE_RACK'] : []);
  });

  it('are reported exactly if the balance would spread them', async () => {
    const brokers = fc.array(
      fc.record({ rack: fc.constantFrom('a', 'b', 'c'), fenced: fc.constantFrom(false, false, false, true) }),
      { minLength: 5, maxLength: 5 },
    );
    const replicas = fc.shuffledSubarray([1, 2, 3, 4, 5], { minLength: 2, maxLength: 4 });
    await fc.assert(
      fc.asyncProperty(brokers, replicas, async (states, ids) => {
        const records = [...states.map((state, index) => brokerWith(index + 1, state)), placed(ids)];
        const fixture = await cluster({ records });
        const { plan } = (await fixture.call('BalanceService/PlanBalance')) as { plan: { moveCount?: number } };
        // With one partition, only the racks can require a move.
        expect(codes(await healthOf(fixture)).includes('REPLICAS_SHARE_RACK')).toBe((plan.moveCount ?? 0) > 0);
      }),
      { seed: 1, numRuns: 60 },
    );
  });
});

describe('nodes that differ', () => {
  const setting = (key: string, value: string) => ({ replicationSettings: [{ key, value }] });

  it.each([
    ['default.replication.factor', '10', '3'],
    ['unclean.leader.election.enable', 'false', 'true'],
  ])('in %s are advised to use %s', async (key, safe, other) => {
    const nodes = { 1: setting(key, safe), 2: setting(key, safe), 101: setting(key, other), 201: {} };
    expect(await firstOf({ nodes })).toMatchObject({
      code: 'REPLICATION_CONFIG_MISMATCH',
      problem: expect.stringContaining(`${safe} on nodes 1 and 2`),
      action: expect.stringContaining(`\`${key}=${safe}\` in the configuration of node 101,`),
      resources: ['nodes/101'],
    });
  });

  it('in a setting that a cluster-wide config overrides are healthy', async () => {
    const name = 'min.insync.replicas';
    const records = [{ type: 'ConfigRecord', resourceType: 'BROKER', resourceName: '', name, value: '2' } as const];
    expect(codes(await health({ records, nodes: { 1: setting(name, '2'), 101: setting(name, '1') } }))).toEqual([]);
  });

  it('in their version are advised to use the newest', async () => {
    expect(await firstOf({ nodes: { 1: { version: '1.10.0' }, 101: {}, 201: {} } })).toMatchObject({
      code: 'MIXED_VERSIONS',
      action: expect.stringContaining('version 1.10.0 on nodes 101 and 201 (gateway on host),'),
    });
  });
});

it.each([
  ['keystore', 15, undefined],
  [
    'keystore',
    13,
    /^CERTIFICATE_EXPIRING Node 201 .* expires soon.* from \d{4}-\d\d-\d\dT.*Z, .* listener GRPC .*--role gateway --force/,
  ],
  ['keystore', -1, /^CERTIFICATE_EXPIRING .* has expired/],
  ['truststore', 13, /^CA_EXPIRING /],
])('checks the %s of a gateway that expires in %i days', async (store, days, expected) => {
  const expiry = { listener: 'GRPC', store, expiresMs: 0 };
  const fixture = await cluster({ nodes: { 101: {}, 201: { certificateExpiries: [expiry] } } });
  expiry.expiresMs = Math.round(fixture.time.clock.wallMs()) + days * DAY_MS;
  const { findings } = await healthOf(fixture);
  const text = findings?.map(({ code, problem, action }) => `${code} ${problem} ${action}`).join();
  expect(text).toEqual(expected && expect.stringMatching(expected));
});

describe('a saturated event loop', () => {
  const load = (busy: number, cpu = busy) => ({ eventLoopBusyPercent: busy, eventLoopCpuPercent: cpu });

  it('is reported above 90 %', async () => {
    expect(codes(await health({ nodes: { 1: load(90) } }))).toEqual([]);
    expect(await firstOf({ nodes: { 1: load(91), 2: load(10) } })).toMatchObject({
      code: 'EVENT_LOOP_SATURATED',
      problem: expect.stringMatching(/^Node 1 has a saturated event loop/),
      action: expect.stringContaining('raise broker.count'),
    });
  });

  it.each([
    ['a broker that waits for its machine', { 1: load(99, 45) }, 'CPU limit'],
    ['a controller', { 101: load(99) }, 'active controller'],
  ])('of %s does not call for more brokers', async (_, nodes, advice) => {
    const finding = await firstOf({ nodes });
    expect(finding?.action).toContain(advice);
    expect(finding?.action).not.toContain('broker.count');
  });
});

it('reports a broker of a supervisor that has not registered', async () => {
  expect(codes(await health({ nodes: { 1: { supervisedIds: [1, 2] } } }))).toEqual([]);
  expect(await firstOf({ nodes: { 1: { supervisedIds: [1, 1001] } } })).toMatchObject({
    code: 'BROKER_NOT_REGISTERED',
    problem: 'Broker 1001 is configured by broker.count, but not registered.',
  });
});
