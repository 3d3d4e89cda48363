import { brokerAdminRpcs, setBrokerModeRpc, startBalanceRpc, unregisterBrokerRpc } from '@milena/cluster-protocol';
import type { SetBrokerModeRequest, StartBalanceRequest } from '@milena/controller';
import type { MetadataRecord } from '@milena/metadata';
import { failure, NO_OFFSET, success, ZERO_OFFSET, ZERO_UUID } from '@milena/model';
import { broker, GatewayFixture, served, topic } from '../testing/gateway-fixture';

interface Plan {
  readonly name: string;
  readonly moveCount: number;
  readonly warnings: readonly string[];
}

const accepted = success({ result: success(null), metadataOffset: NO_OFFSET });

/** A gateway of three brokers, with all replicas on the first two. `started` collects the requests to the controller. */
async function cluster(partitions: number, ...more: MetadataRecord[]) {
  const orders = topic('orders', 1, Array<number>(partitions).fill(1));
  const fixture = await GatewayFixture.with([broker(1), broker(2), broker(3), ...orders, ...more]);
  const started: StartBalanceRequest[] = [];
  fixture.controller(startBalanceRpc, (request) => (started.push(request), accepted));
  const plan = async () => (await fixture.call('BalanceService/PlanBalance'))['plan'] as Plan;
  return { fixture, started, plan };
}

describe('BalanceService', () => {
  it('sums the sizes from all pages of a broker, and warns of brokers that do not respond', async () => {
    const { fixture, plan } = await cluster(1_500);
    const offsets = { logStartOffset: ZERO_OFFSET, logEndOffset: ZERO_OFFSET, highWatermark: ZERO_OFFSET };
    const logs = Array.from({ length: 1_500 }, (_, partition) => ({
      ...offsets,
      topicPartition: { topic: 'orders', partition },
      sizeBytes: 10,
      epochStarts: [],
      isLeader: true,
    }));
    const list = served(brokerAdminRpcs.listReplicaLogs, ({ after, limit }) =>
      success({ logs: logs.slice((after?.partition ?? -1) + 1).slice(0, limit), totalCount: logs.length }),
    );
    fixture.server('broker1', 9094, list);
    expect(await plan()).toMatchObject({
      newReplicaCount: 1_000,
      brokers: [{ before: { sizeBytes: '15000' }, after: { sizeBytes: '10000' } }, {}, {}],
      warnings: [expect.stringContaining('Broker(s) 2, 3 did not report')],
    });
  });

  it('counts only the tail of a tiered partition as copied, and its local size as disk use', async () => {
    const { fixture, plan } = await cluster(3);
    const offsets = { logStartOffset: ZERO_OFFSET, logEndOffset: ZERO_OFFSET, highWatermark: ZERO_OFFSET };
    const log = { ...offsets, sizeBytes: 1_000, copyBytes: 7, epochStarts: [], isLeader: true };
    const logs = [0, 1, 2].map((partition) => ({ ...log, topicPartition: { topic: 'orders', partition } }));
    fixture.server(
      'broker1',
      9094,
      served(brokerAdminRpcs.listReplicaLogs, () => success({ logs, totalCount: logs.length })),
    );
    const brokers = [{ before: { sizeBytes: '3000' } }, {}, {}];
    expect(await plan()).toMatchObject({ newReplicaCount: 2, sizeBytes: '14', brokers });
  });

  it('moves no replica to a broker without free space', async () => {
    const { fixture, plan } = await cluster(3);
    const full = served(brokerAdminRpcs.listReplicaLogs, () => success({ logs: [], totalCount: 0, spareBytes: 0 }));
    fixture.server('broker3', 9094, full);
    const { warnings, ...summary } = await plan();
    expect(summary).not.toHaveProperty('newReplicaCount');
    expect(warnings).toContainEqual(expect.stringContaining('Broker(s) 3 have too little free space'));
  });

  it('warns that a copy interrupts acks=all for a topic with fewer replicas than min.insync.replicas', async () => {
    const config = { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 'orders' } as const;
    const warningsWith = async (value: string) =>
      (await (await cluster(6, { ...config, name: 'min.insync.replicas', value })).plan()).warnings.join();
    expect(await warningsWith('3')).toContain('Topic(s) orders have fewer replicas than min.insync.replicas');
    expect(await warningsWith('2')).not.toContain('min.insync.replicas');
  });

  it('warns that a plan cannot be executed during a decommission', async () => {
    const limits = { concurrentMovesMax: 1, throttleBytesPerSecond: 0 };
    const progress = { totalMoves: 1, totalBytes: 0, completedMoves: 0, skippedMoves: 0, completedBytes: 0 };
    const balance = { id: ZERO_UUID, reason: 'DECOMMISSION', state: 'RUNNING', startedAtMs: 0, detail: '' } as const;
    const { plan } = await cluster(1, { type: 'BalanceRecord', ...balance, ...limits, ...progress });
    expect((await plan()).warnings).toContainEqual(expect.stringContaining('A decommission is in progress'));
  });

  it('executes the moves that it listed, even if a new plan would differ', async () => {
    const { fixture, started, plan } = await cluster(6);
    const { name, moveCount } = await plan();
    const list = (pageToken: unknown) =>
      fixture.call('BalanceService/ListPlannedMoves', { parent: name, pageSize: moveCount - 1, pageToken });
    const first = await list('');
    const second = await list(first['nextPageToken']);
    expect(second['nextPageToken']).toBeUndefined();
    fixture.log.commit([broker(4)]);
    await fixture.call('BalanceService/ExecuteBalance', {
      name,
      maxConcurrentMoves: 2,
      throttleBytesPerSecond: 5n,
    });
    expect(started).toMatchObject([{ concurrentMovesMax: 2, throttleBytesPerSecond: 5 }]);
    expect([first['moves'], second['moves']].flat()).toMatchObject(
      started[0]!.moves.map(({ to }) => ({ targetReplicaIds: to })),
    );
  });

  it('executes the plan of another gateway only if it computes the same moves', async () => {
    const { name } = await (await cluster(6)).plan();
    const same = await cluster(6);
    const changed = await cluster(6, broker(4));
    expect((await same.fixture.call('BalanceService/ExecuteBalance', { name })).failure).toBeUndefined();
    expect((await changed.fixture.call('BalanceService/ExecuteBalance', { name })).failure?.message).toContain(
      'is stale',
    );
    expect([same.started.length, changed.started.length]).toEqual([1, 0]);
  });

  it.each([
    [{ name: '' }, 'name'],
    [{ name: 'balancePlans/1-00000000', maxConcurrentMoves: -1 }, 'max_concurrent_moves'],
    [{ name: 'balancePlans/1-00000000', throttleBytesPerSecond: 2n ** 63n - 1n }, 'throttle_bytes_per_second'],
  ])('rejects the invalid request %#', async (request, field) => {
    const { fixture } = await cluster(1);
    expect((await fixture.call('BalanceService/ExecuteBalance', request)).failure?.violations).toMatchObject([
      { field },
    ]);
  });
});

describe('broker modes', () => {
  it('passes a decommission on to the controller', async () => {
    const { fixture } = await cluster(1);
    const requests: SetBrokerModeRequest[] = [];
    fixture.controller(setBrokerModeRpc, (request) => (requests.push(request), accepted));
    await fixture.call('BrokerService/DecommissionBroker', {
      name: 'brokers/2',
      allowRackLoss: true,
      validateOnly: true,
    });
    expect(requests).toMatchObject([
      { brokerIds: [2], change: 'DECOMMISSION', allowRackLoss: true, validateOnly: true },
    ]);
  });

  it('warns that a decommission interrupts acks=all for a topic with fewer replicas than min.insync.replicas', async () => {
    const config = { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 'orders' } as const;
    const warningsOf = async (name: string, value: string) => {
      const { fixture } = await cluster(1, { ...config, name: 'min.insync.replicas', value });
      fixture.controller(setBrokerModeRpc, () => accepted);
      return (await fixture.call('BrokerService/DecommissionBroker', { name }))['warnings'];
    };
    expect(await warningsOf('brokers/2', '3')).toEqual([
      expect.stringContaining('Topic(s) orders have fewer replicas than min.insync.replicas'),
    ]);
    expect([await warningsOf('brokers/2', '2'), await warningsOf('brokers/3', '3')]).toEqual([undefined, undefined]);
  });

  describe('of a machine', () => {
    const limits = { concurrentMovesMax: 0, throttleBytesPerSecond: 0 };
    const left = { brokerId: 7, mode: 'DECOMMISSIONED', initialReplicas: 5, stall: '', directoryIds: [] } as const;
    const records = [
      ...[6, 5].map((id) => ({ ...broker(id), machineId: 'm' })),
      { type: 'BrokerModeRecord', ...left, ...limits, machineId: 'm' },
    ] as MetadataRecord[];

    it.each([
      ['StartBrokerMaintenance', { machineId: 'm' }, [5, 6]],
      ['EndBrokerMaintenance', { nodeIds: [6, 5, 6] }, [5, 6]],
      ['DecommissionBroker', { machineId: 'm' }, [5, 6, 7]],
      ['RecommissionBroker', { machineId: 'm' }, [5, 6, 7]],
    ])('%s with %j is one request for brokers %j', async (method, request, nodeIds) => {
      const { fixture } = await cluster(1, ...records);
      const requests: SetBrokerModeRequest[] = [];
      fixture.controller(setBrokerModeRpc, (each) => (requests.push(each), accepted));
      expect(await fixture.call(`BrokerService/${method}`, request)).toMatchObject({ nodeIds });
      expect(requests).toMatchObject([{ brokerIds: nodeIds }]);
    });

    it.each([
      [{}, 'set exactly one of name, node_ids and machine_id'],
      [{ name: 'brokers/5', machineId: 'm' }, 'set exactly one'],
      [{ nodeIds: [-1] }, 'node_ids'],
      [{ machineId: 'x' }, 'the known machines are m'],
    ])('rejects %j', async (request, message) => {
      const { fixture } = await cluster(1, ...records);
      for (const method of ['StartBrokerMaintenance', 'DecommissionBroker', 'UnregisterBroker'])
        expect((await fixture.call(`BrokerService/${method}`, request)).failure?.message).toContain(message);
    });

    it('unregisters no broker if one is unknown, and names those that are unregistered before an error', async () => {
      const { fixture } = await cluster(1, ...records);
      const ids: number[] = [];
      const rejected = success({ result: failure('INVALID_REQUEST', 'a voter'), metadataOffset: NO_OFFSET });
      fixture.controller(unregisterBrokerRpc, ({ brokerId }) => (ids.push(brokerId) === 1 ? accepted : rejected));
      const messageOf = async (request: Record<string, string | number[]>) =>
        (await fixture.call('BrokerService/UnregisterBroker', request)).failure?.message;
      expect(await messageOf({ nodeIds: [5, 9] })).toBe('broker 9 is not registered');
      expect(await messageOf({ machineId: 'm' })).toBe('a voter; already unregistered: broker 5');
      expect(ids).toEqual([5, 6]);
    });
  });

  it('describes a decommissioned broker, which cannot be unregistered again', async () => {
    const limits = { concurrentMovesMax: 0, throttleBytesPerSecond: 0 };
    const state = { brokerId: 7, mode: 'DECOMMISSIONED', initialReplicas: 5, stall: '', directoryIds: [] } as const;
    const { fixture } = await cluster(1, { type: 'BrokerModeRecord', ...state, ...limits });
    expect(await fixture.call('BrokerService/GetBroker', { name: 'brokers/7' })).toMatchObject({
      broker: { state: 'STATE_UNREGISTERED', mode: 'MODE_DECOMMISSIONED', decommission: { initialReplicaCount: 5 } },
    });
    const response = await fixture.call('BrokerService/UnregisterBroker', { name: 'brokers/7', validateOnly: true });
    expect(response.failure?.code).toBe('BROKER_ID_NOT_REGISTERED');
  });
});
