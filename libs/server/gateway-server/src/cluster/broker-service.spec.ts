import { requestedPage } from '@milena/admin-api';
import { brokerAdminRpcs, describeQuorumRpc } from '@milena/cluster-protocol';
import { failure, NO_OFFSET, NO_TIMESTAMP, offset, success, timestampMs } from '@milena/model';
import { broker, GatewayFixture, served, testUuid, topic } from '../testing/gateway-fixture';

describe('BrokerService', () => {
  it('lists the registered brokers by id, including fenced ones', async () => {
    const fixture = await GatewayFixture.with([broker(10), broker(2, { fenced: true }), ...topic('t', 1, [1, 2])]);
    const first = await fixture.call('BrokerService/ListBrokers', { pageSize: 1 });
    expect(first['brokers']).toMatchObject([
      { name: 'brokers/2', brokerId: 2, state: 'STATE_FENCED', replicaCount: 2, leaderCount: 1 },
    ]);
    const second = await fixture.call('BrokerService/ListBrokers', { pageToken: first['nextPageToken'] });
    expect(second['brokers']).toMatchObject([{ name: 'brokers/10', state: 'STATE_ACTIVE' }]);
    expect(second['nextPageToken']).toBeUndefined();
  });

  it('describes a broker with its listeners and features', async () => {
    const fixture = await GatewayFixture.with([broker(1)]);
    const { broker: found } = await fixture.call('BrokerService/GetBroker', { name: 'brokers/1' });
    expect(found).toMatchObject({
      incarnationId: testUuid(101),
      listeners: [
        { listenerName: 'PLAINTEXT', host: 'broker1', port: 9092, securityProtocol: 'SECURITY_PROTOCOL_PLAINTEXT' },
        { listenerName: 'INTERNAL', port: 9094 },
      ],
      supportedFeatures: { 'kraft.version': { maxLevel: 1 } },
    });
  });

  it('names the broker that is not registered', async () => {
    const fixture = await GatewayFixture.with();
    for (const [path, request] of [
      ['BrokerService/GetBroker', { name: 'brokers/7' }],
      ['BrokerService/ListReplicaLogs', { parent: 'brokers/7' }],
    ] as const) {
      const { failure: failed } = await fixture.call(path, request);
      expect(failed).toMatchObject({ code: 'BROKER_ID_NOT_REGISTERED', about: { broker: 'brokers/7' } });
    }
  });

  it.each([
    [{ parent: 'brokers/-', directories: ['a'] }, 'parent'],
    [{ parent: 'brokers/1', directories: [] }, 'directories'],
    [{ parent: 'brokers/1', directories: ['../orders-0'] }, 'directories[0]'],
    [{ parent: 'brokers/1', directories: Array.from({ length: 101 }, () => 'a') }, 'directories'],
  ])('rejects a malformed deletion of stray directories (%#)', async (request, field) => {
    const fixture = await GatewayFixture.with([broker(1)]);
    fixture.server(
      'broker1',
      9094,
      served(brokerAdminRpcs.deleteStrayDirectories, () => success({ directories: [] })),
    );
    const { failure: failed } = await fixture.call('BrokerService/DeleteStrayDirectories', request);
    expect(failed).toMatchObject({ violations: [{ field }] });
  });

  it('queries a broker for its replica logs, page by page', async () => {
    const fixture = await GatewayFixture.with([broker(1)]);
    const requested: unknown[] = [];
    const log = (partition: number) => ({
      topicPartition: { topic: 'orders', partition },
      logStartOffset: offset(1),
      logEndOffset: offset(9),
      highWatermark: offset(8),
      sizeBytes: 77,
      epochStarts: [],
      isLeader: partition === 0,
    });
    const handler = served(brokerAdminRpcs.listReplicaLogs, (request) => {
      requested.push(request);
      return success({ logs: request.after === undefined ? [log(0), log(1)] : [log(1)], totalCount: 2 });
    });
    fixture.server('broker1', 9094, handler);
    const first = await fixture.call('BrokerService/ListReplicaLogs', { parent: 'brokers/1', pageSize: 1 });
    expect(first['replicaLogs']).toEqual([
      {
        topic: 'topics/orders',
        partitionIndex: 0,
        logStartOffset: '1',
        logEndOffset: '9',
        highWatermark: '8',
        sizeBytes: '77',
        leader: true,
      },
    ]);
    const pageToken = first['nextPageToken'];
    const second = await fixture.call('BrokerService/ListReplicaLogs', { parent: 'brokers/1', pageSize: 1, pageToken });
    expect(second['replicaLogs']).toMatchObject([{ partitionIndex: 1 }]);
    expect(second['nextPageToken']).toBeUndefined();
    expect(requested).toEqual([{ limit: 2 }, { after: { topic: 'orders', partition: 0 }, limit: 2 }]);
  });

  it('rejects a forged page token that has a valid checksum', async () => {
    const fixture = await GatewayFixture.with([broker(1), ...topic('t', 1, [1])]);
    const lists = [
      ['BrokerService/ListBrokers', {}, 'brokers'],
      ['BrokerService/ListReplicaLogs', { parent: 'brokers/1' }, 'brokers/1/logs'],
      ['TopicService/ListPartitions', { parent: 'topics/t' }, 'topics/t/partitions'],
      ['GroupService/ListGroupOffsets', { parent: 'groups/g' }, 'groups/g/offsets'],
    ] as const;
    for (const [path, request, listing] of lists) {
      for (const key of ['x', 't/1e9', 't/99999999999', '-']) {
        const page = requestedPage({ pageSize: 0, pageToken: '' }, listing);
        const pageToken = page.ok ? page.value.tokenAfter(key) : '';
        const { failure: failed } = await fixture.call(path, { ...request, pageToken });
        expect(failed).toMatchObject({ code: 'INVALID_REQUEST', violations: [{ field: 'page_token' }] });
      }
    }
  });

  it('fails within a bounded time if a broker does not respond', async () => {
    const fixture = await GatewayFixture.with([broker(1), broker(2)]);
    fixture.network.join('broker1');
    const gone = await fixture.call('BrokerService/ListReplicaLogs', { parent: 'brokers/1' });
    expect(gone.failure).toMatchObject({ code: 'BROKER_NOT_AVAILABLE', about: { broker: 'brokers/1' } });
    fixture.server(
      'broker2',
      9094,
      served(brokerAdminRpcs.listReplicaLogs, () => success({ logs: [], totalCount: 0 })),
    );
    fixture.network.block('gateway', 'broker2');
    const startedMs = fixture.time.nowMs();
    const silent = await fixture.call('BrokerService/ListReplicaLogs', { parent: 'brokers/2' });
    expect(silent.failure?.code).toBe('REQUEST_TIMED_OUT');
    expect(fixture.time.nowMs() - startedMs).toBeLessThanOrEqual(3_000);
  });
});

describe('QuorumService', () => {
  const facts = { type: 'describeQuorum', clusterId: 'cluster', epoch: 3 } as const;
  const replica = (id: number, logEnd: number) => ({
    replica: { id },
    logEndOffset: logEnd < 0 ? NO_OFFSET : offset(logEnd),
    lastFetchTimestamp: logEnd < 0 ? NO_TIMESTAMP : timestampMs(1_750_000_000_500),
    lastCaughtUpTimestamp: NO_TIMESTAMP,
  });

  it('describes the quorum as the leader sees it, with the lag, fetch times and version of each node', async () => {
    const fixture = await GatewayFixture.with();
    const response = served(describeQuorumRpc, () =>
      success({
        ...facts,
        error: 'NONE',
        leaderId: 101,
        highWatermark: offset(9),
        voters: [replica(101, 10), { ...replica(102, 7), softwareVersion: '7.8.9' }],
        observers: [replica(1, -1)],
      }),
    );
    fixture.server('controller', 9093, response);
    expect(await fixture.call('QuorumService/GetQuorum')).toEqual({
      quorum: {
        leaderId: 101,
        leaderEpoch: 3,
        highWatermark: '9',
        voters: [
          { nodeId: 101, logEndOffset: '10', lag: '0', lastFetchTime: '2025-06-15T15:06:40.500Z' },
          {
            nodeId: 102,
            logEndOffset: '7',
            lag: '3',
            lastFetchTime: '2025-06-15T15:06:40.500Z',
            version: '7.8.9',
          },
        ],
        observers: [{ nodeId: 1 }],
      },
    });
  });

  it('follows the leader hint of a controller that is not the leader', async () => {
    const fixture = await GatewayFixture.with();
    const empty = { voters: [], observers: [] };
    const hint = { leaderId: 102, leaderEndpoint: { host: 'other', port: 9093 } };
    const rejected = served(describeQuorumRpc, () =>
      success({ ...facts, ...empty, ...hint, error: 'NOT_LEADER_OR_FOLLOWER' }),
    );
    fixture.server('controller', 9093, rejected);
    const leads = served(describeQuorumRpc, () => success({ ...facts, ...empty, error: 'NONE', leaderId: 102 }));
    fixture.server('other', 9093, leads);
    expect(await fixture.call('QuorumService/GetQuorum')).toMatchObject({ quorum: { leaderId: 102 } });
  });

  it('reports that the quorum has no leader', async () => {
    const fixture = await GatewayFixture.with();
    const rejected = served(describeQuorumRpc, () => failure('BROKER_NOT_AVAILABLE', 'stopping'));
    fixture.server('controller', 9093, rejected);
    expect((await fixture.call('QuorumService/GetQuorum')).failure?.code).toBe('BROKER_NOT_AVAILABLE');
    const alone = await GatewayFixture.with();
    alone.isControllerUp = false;
    alone.network.join('controller');
    expect((await alone.call('QuorumService/GetQuorum')).failure?.code).toBe('LEADER_NOT_AVAILABLE');
  });
});
