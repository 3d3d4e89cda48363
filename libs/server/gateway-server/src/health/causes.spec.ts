import type { MetadataRecord } from '@milena/metadata';
import { broker, controller, testUuid, topic, topicConfig } from '../testing/gateway-fixture';
import { change, cluster, codes, health, healthOf, type Scenario } from '../testing/health-scenario';

const minIsr = (value: number) => topicConfig('orders', 'min.insync.replicas', `${value}`);
const withoutReplica2 = [minIsr(2), change({ isr: [1] })];
const broker2 = (fields: object) => ({ ...broker(2), ...fields }) as MetadataRecord;
const UNDER_MIN_ISR = 'PARTITIONS_UNDER_MIN_ISR';

describe('the cause of a missing replica', () => {
  it.each<[string, MetadataRecord, NonNullable<Scenario['brokers']>[number]]>([
    ['BROKER_FENCED', broker2({ fenced: true }), {}],
    ['BROKER_SHUTTING_DOWN', broker2({ inControlledShutdown: true }), {}],
    ['DISK_FULL', broker(2), { hasFullLogDirectory: true }],
    ['LOG_DIRECTORY_OFFLINE', broker2({ logDirectories: [testUuid(9)] }), { offlineLogDirectoryCount: 1 }],
    ['LOG_DIRECTORY_STALLED', broker(2), { stalledLogDirectories: [{ id: testUuid(202), path: '/data' }] }],
  ])('leads the report: %s', async (cause, record, report) => {
    const found = await health({ records: [record, ...withoutReplica2], brokers: { 1: {}, 2: report } });
    expect(codes(found)).toEqual([cause, `${UNDER_MIN_ISR} < ${cause}`]);
  });

  it.each<[string, MetadataRecord, NonNullable<Scenario['brokers']>]>([
    ['a broker that only the gateway may not reach', broker(2), { 1: {} }],
    ['a full disk of another broker', broker(2), { 1: { hasFullLogDirectory: true }, 2: {} }],
    ['a failed directory that does not hold the replica', broker(2), { 1: {}, 2: { offlineLogDirectoryCount: 1 } }],
    [
      'a stalled directory that does not hold the replica',
      broker2({ logDirectories: [testUuid(202), testUuid(9)] }),
      { 1: {}, 2: { stalledLogDirectories: [{ id: testUuid(9), path: '/data' }] } },
    ],
    [
      'one full disk among several',
      broker2({ logDirectories: [testUuid(202), testUuid(9)] }),
      { 1: {}, 2: { hasFullLogDirectory: true } },
    ],
  ])('is not %s', async (_, record, brokers) => {
    const found = await health({ records: [record, ...withoutReplica2], brokers });
    expect(codes(found)).toContain(UNDER_MIN_ISR);
  });

  it.each([
    [1, ['BROKER_FENCED', 'PARTITIONS_UNDER_REPLICATED < BROKER_FENCED', 'PARTITIONS_UNDER_REPLICATED'], 'broker 2'],
    [2, ['BROKER_FENCED', `${UNDER_MIN_ISR} < BROKER_FENCED`, 'PARTITIONS_UNDER_REPLICATED'], 'broker 2'],
    [3, [UNDER_MIN_ISR, 'BROKER_FENCED'], 'brokers 2 and 3'],
  ])('does not hide a slow replica beside a fenced one, with min.insync.replicas=%i', async (value, expected, slow) => {
    const state = { replicas: [1, 2, 3], directories: [201, 202, 203].map(testUuid), isr: [1] };
    const found = await health({ records: [broker(3, { fenced: true }), minIsr(value), change(state)] });
    expect(codes(found)).toEqual(expected);
    const unexplained = found.findings?.find(({ code, cause }) => code !== 'BROKER_FENCED' && cause === undefined);
    expect(`${unexplained?.problem} ${unexplained?.action}`).toContain(`on ${slow}`);
    expect(unexplained?.action).toContain('If a running broker does not catch up');
  });
});

it('reports an offline partition once, under the awaited broker, which takes its severity', async () => {
  const records = [broker(2, { fenced: true }), minIsr(2), change({ leader: -1, isr: [], elr: [2] })];
  const found = await health({ records });
  expect(codes(found)).toEqual(['BROKER_FENCED', 'PARTITIONS_OFFLINE < BROKER_FENCED']);
  expect(found).toMatchObject({ offlinePartitionCount: 1, underMinIsrPartitionCount: 1 });
  expect(found.findings?.[0]).toMatchObject({ severity: 'STATUS_UNAVAILABLE' });
});

it('reports the fenced brokers before the lack of an active one', async () => {
  const found = await health({ records: [1, 2].map((id) => broker(id, { fenced: true })) });
  expect(codes(found)).toEqual(['BROKER_FENCED', 'NO_ACTIVE_BROKER < BROKER_FENCED']);
});

it('reports a dead node with both roles once', async () => {
  const found = await health({ records: [broker(103, { fenced: true })], voterLagsMs: [0, 0, 11_000] });
  expect(codes(found)).toEqual(['BROKER_FENCED', 'CONTROLLER_BEHIND < BROKER_FENCED']);
});

it('reports the brokers that died with the majority of the controllers under the lost quorum', async () => {
  const fixture = await cluster({ records: [controller(2)], brokers: { 1: {} } });
  fixture.log.isLive = false;
  expect(codes(await healthOf(fixture))).toEqual(['NO_ACTIVE_CONTROLLER', 'BROKER_UNREACHABLE < NO_ACTIVE_CONTROLLER']);
});

describe('a controller and a broker with different node ids', () => {
  const on = (host: string, node: MetadataRecord) =>
    ({ ...node, listeners: [{ name: 'ANY', host, port: 9093, securityProtocol: 'PLAINTEXT' }] }) as MetadataRecord;
  const fenced = broker(3, { fenced: true });

  it.each<[string, string, string, string]>([
    ['are one problem on a dead host', 'c', 'c', 'CONTROLLER_BEHIND < BROKER_FENCED'],
    ['are two problems on two hosts', 'c', 'd', 'CONTROLLER_BEHIND'],
    ['are two problems if their host runs', 'broker1', 'broker1', 'CONTROLLER_BEHIND'],
  ])('%s', async (_, controllerHost, brokerHost, second) => {
    const scenario = { records: [on(controllerHost, controller(103)), on(brokerHost, fenced)], nodes: { 1: {} } };
    expect(codes(await health({ ...scenario, voterLagsMs: [0, 0, 11_000] }))).toEqual(['BROKER_FENCED', second]);
  });

  it('are one problem if the quorum died with their host', async () => {
    const fixture = await cluster({ records: [on('broker2', controller(102))], brokers: { 1: {} } });
    fixture.log.isLive = false;
    expect(codes(await healthOf(fixture))).toEqual([
      'NO_ACTIVE_CONTROLLER',
      'BROKER_UNREACHABLE < NO_ACTIVE_CONTROLLER',
    ]);
  });
});

it('keeps an independent problem of higher severity first', async () => {
  const records = [broker(3, { fenced: true }), ...topic('other', 2, [-1])];
  expect(codes(await health({ records })).slice(0, 2)).toEqual(['PARTITIONS_OFFLINE', 'BROKER_FENCED']);
});

describe('a machine with several brokers', () => {
  const onMachine = (id: number, machineId: string, fenced = true) =>
    ({ ...broker(id, { fenced }), machineId }) as MetadataRecord;
  const dead = [2, 12, 22, 32].map((id) => onMachine(id, 'b'));

  it('has one leading finding that names it when it is down', async () => {
    const found = await health({ records: [...dead, ...withoutReplica2] });
    expect(codes(found)).toEqual(['BROKER_FENCED', `${UNDER_MIN_ISR} < BROKER_FENCED`]);
    expect(found.findings?.[0]).toMatchObject({
      problem: expect.stringMatching(/^All brokers of machine b are fenced/),
      action: expect.stringContaining('decommission --machine ID'),
    });
  });

  it.each([
    [[...dead, onMachine(3, 'c')], 'All brokers of machine b, and broker 3, are'],
    [[onMachine(2, 'b', false), ...dead.slice(1)], 'Brokers 12, 22 and 32 are'],
  ])('is named only in place of all its brokers %#', async (records, start) => {
    expect((await health({ records })).findings?.[0]?.problem).toContain(start);
  });
});
