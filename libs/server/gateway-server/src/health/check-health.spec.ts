import type { MetadataRecord } from '@milena/metadata';
import { broker, GatewayFixture, testUuid, topic, topicConfig } from '../testing/gateway-fixture';
import { change, cluster, codes, health, healthOf, type Scenario } from '../testing/health-scenario';

describe('GetClusterHealth', () => {
  it('is healthy if all replicas are in sync', async () => {
    expect(await health()).toEqual({ status: 'STATUS_HEALTHY' });
  });

  it('reports stray directories with their number and size', async () => {
    const brokers = {
      1: { strayDirectoryCount: 1, strayBytes: 500_000_000 },
      2: { strayDirectoryCount: 2, strayBytes: 1e9 },
    };
    expect(await health({ brokers })).toMatchObject({
      status: 'STATUS_DEGRADED',
      findings: [
        {
          code: 'STRAY_DIRECTORIES',
          problem: expect.stringContaining('3 stray partition directories use 1.5 GB on brokers 1 and 2.'),
          action: expect.stringContaining('milena broker delete-strays'),
          resources: ['brokers/1', 'brokers/2'],
        },
      ],
    });
  });

  it('names corrupt replicas, those without an intact copy first', async () => {
    const corrupt = (partition: number, isUnrepairable: boolean) => ({ topic: 'orders', partition, isUnrepairable });
    const brokers = {
      1: { corruptReplicas: [corrupt(0, false), corrupt(1, true)] },
      2: { corruptReplicas: [corrupt(1, true)] },
    };
    const { status, findings = [] } = await health({ brokers });
    expect(status).toBe('STATUS_DEGRADED');
    expect(findings).toMatchObject([
      { code: 'REPLICA_UNREPAIRABLE', resources: ['topics/orders/partitions/1'] },
      { code: 'REPLICA_CORRUPT', resources: ['topics/orders/partitions/0'] },
    ]);
    expect(findings[0]?.problem).toContain('partition orders-1 is corrupt on brokers 1 and 2.');
  });

  it('names a broker that is in maintenance mode', async () => {
    const limits = { concurrentMovesMax: 0, throttleBytesPerSecond: 0 };
    const mode = { brokerId: 2, mode: 'MAINTENANCE', initialReplicas: 0, directoryIds: [], stall: '' } as const;
    expect(await health({ records: [{ type: 'BrokerModeRecord', ...mode, ...limits }] })).toMatchObject({
      status: 'STATUS_DEGRADED',
      findings: [{ code: 'BROKER_IN_MAINTENANCE', resources: ['brokers/2'] }],
    });
  });

  it('names the compacted topics in which tombstones pile up while a replica is out of sync', async () => {
    const actionWith = async (policy: string) => {
      const records = [topicConfig('orders', 'cleanup.policy', policy), change({ isr: [1] })];
      return (await health({ records })).findings?.[0]?.action;
    };
    expect(await actionWith('compact,delete')).toContain('Tombstones and transaction markers pile up in topic orders');
    expect(await actionWith('delete')).not.toContain('Tombstones');
  });

  it('reports a fenced broker first, then its consequences', async () => {
    const records = [
      broker(2, { fenced: true }),
      topicConfig('orders', 'min.insync.replicas', '2'),
      change({ isr: [1] }),
    ];
    expect(await health({ records })).toMatchObject({
      status: 'STATUS_DEGRADED',
      reasons: [
        'Broker 2 is fenced: it is down, starting, or cut off from the controllers.',
        '1 partition of topic orders has fewer in-sync replicas than min.insync.replicas, so producers with acks=all are rejected.',
      ],
      inactiveBrokerIds: [2],
      underReplicatedPartitionCount: 1,
      underMinIsrPartitionCount: 1,
      affectedPartitions: ['topics/orders/partitions/0'],
    });
  });

  it.each([
    ['suggests', 'with', { isr: [1] }, true],
    ['does not suggest', 'without', { isr: [], leader: -1 }, false],
  ])('%s a lower min.insync.replicas for a partition %s a leader', async (_verb, _case, state, isSuggested) => {
    const records = [topicConfig('orders', 'min.insync.replicas', '2'), change(state)];
    const { findings = [] } = await health({ records });
    expect(findings.some(({ action }) => action.includes('min.insync.replicas=1'))).toBe(isSuggested);
  });

  const dynamic = (resourceName: string, value: string): MetadataRecord => ({
    type: 'ConfigRecord',
    resourceType: 'BROKER',
    resourceName,
    name: 'min.insync.replicas',
    value,
  });

  it.each<[string, NonNullable<Scenario['brokers']>, readonly MetadataRecord[], boolean]>([
    ["the leader's file", { 1: { minInsyncReplicas: 2 }, 2: {} }, [], true],
    ["not a follower's file", { 1: {}, 2: { minInsyncReplicas: 2 } }, [], false],
    ['another broker if the leader does not respond', { 2: { minInsyncReplicas: 2 } }, [], true],
    ["never the gateway's file", {}, [], false],
    ['the cluster default before the file', { 1: { minInsyncReplicas: 2 } }, [dynamic('', '1')], false],
    ["the leader's dynamic config first", { 1: {} }, [dynamic('', '1'), dynamic('1', '2')], true],
  ])('takes min.insync.replicas from %s', async (_, brokers, configs, isUnder) => {
    const found = await health({ brokers, records: [...configs, change({ isr: [1] })] });
    expect(codes(found).includes('PARTITIONS_UNDER_MIN_ISR')).toBe(isUnder);
  });

  it("compares internal topics with the brokers' configuration, once there are enough brokers", async () => {
    const records = topic('__consumer_offsets', 2, [1]);
    expect(codes(await health({ records }))).toEqual([]);
    const three = { records: [...records, broker(3)] };
    expect(codes(await health({ ...three, brokers: { 1: {}, 2: {}, 3: {} } }))).toEqual(['INTERNAL_TOPIC_REPLICATION']);
    const two = { offsetsReplicationFactor: 2 };
    expect(codes(await health({ ...three, brokers: { 1: two, 2: two, 3: two } }))).toEqual([]);
    expect(codes(await health({ ...three, brokers: {} }))).toEqual(['BROKER_UNREACHABLE']);
  });

  it('stays healthy while a reassignment copies a replica', async () => {
    const directories = [201, 202, 203].map(testUuid);
    const records = [broker(3), change({ replicas: [1, 2, 3], directories, addingReplicas: [3] })];
    expect(await health({ records, brokers: { 1: {}, 2: {}, 3: {} } })).toEqual({ status: 'STATUS_HEALTHY' });
  });

  it('reports full and failed disks', async () => {
    const brokers = {
      1: { hasFullLogDirectory: false, offlineLogDirectoryCount: 1 },
      2: { hasFullLogDirectory: true, offlineLogDirectoryCount: 0 },
    };
    expect((await health({ brokers })).findings).toMatchObject([
      { code: 'DISK_FULL', resources: ['brokers/2'] },
      { code: 'LOG_DIRECTORY_OFFLINE', resources: ['brokers/1'] },
    ]);
  });

  it('reports a voter that is down while the quorum still works', async () => {
    expect(await health({ voterLagsMs: [0, 500, 11_000] })).toMatchObject({
      status: 'STATUS_DEGRADED',
      reasons: [
        'Controller 103 is down or behind the metadata log. The quorum of 3 controllers cannot lose another one.',
      ],
    });
  });

  it.each([
    ['the ISR', { isr: [2], elr: [], lastKnownElr: [1] }],
    ['the ELR', { isr: [], elr: [2], lastKnownElr: [1] }],
    ['any replica', { isr: [], elr: [], lastKnownElr: [1] }],
  ])('names the broker that an offline partition is waiting for, and the override: %s', async (_name, sets) => {
    const found = await health({ records: [broker(2, { fenced: true }), change({ leader: -1, ...sets })] });
    expect(found).toMatchObject({ status: 'STATUS_UNAVAILABLE', offlinePartitionCount: 1 });
    expect(found.findings?.[1]?.action).toMatch(/^Start broker 2 .*milena topic elect-leader --unclean/);
  });

  it('does not advise to start a broker that runs with a replaced disk', async () => {
    const directories = ['AAAAAAAAAAAAAAAAAAAAAA', 'AAAAAAAAAAAAAAAAAAAABQ'];
    const found = await health({ records: [change({ leader: -1, isr: [], replicas: [1, 2], directories })] });
    expect(found.findings?.[0]?.action).toMatch(/^Restore the failed or replaced log directories of broker 2\. /);
  });

  it('still finds a dead broker without a quorum', async () => {
    const fixture = await cluster({ brokers: { 1: {} } });
    fixture.log.isLive = false;
    const found = await healthOf(fixture);
    expect([found.status, ...codes(found)]).toEqual([
      'STATUS_UNAVAILABLE',
      'NO_ACTIVE_CONTROLLER',
      'BROKER_UNREACHABLE',
    ]);
  });

  it('tries once more before it reports a controller as missing from which it fetches metadata', async () => {
    expect(codes(await health({ quorumOutageMs: 3_500 }))).toEqual([]);
    expect(codes(await health({ quorumOutageMs: 10_000 }))).toEqual(['NO_ACTIVE_CONTROLLER']);
  });

  it('responds before the gateway has ever reached a controller', async () => {
    expect(codes(await healthOf(new GatewayFixture()))).toEqual(['GATEWAY_NOT_CAUGHT_UP']);
  });

  it('names only a few of many topics', async () => {
    const records = Array.from({ length: 150 }, (_, index) => topic(`t${100 + index}`, 2 + index, [-1])).flat();
    const [offline] = (await health({ records })).findings ?? [];
    expect(offline?.problem).toMatch(
      /^150 partitions of topics t100, t101, t102, t103, t104 and 145 more have no leader/,
    );
    expect(offline).toHaveProperty('resources.length', 100);
  });
});

describe('WatchClusterHealth', () => {
  it('sends the current report, and then only changes', async () => {
    const fixture = await cluster();
    const stream = fixture.stream('ClusterService/WatchClusterHealth', {});
    await fixture.time.advance(10_000);
    fixture.log.commit([change({ isr: [1] })]);
    await fixture.time.advance(10_000);
    expect(stream.messages).toMatchObject([
      { health: { status: 'STATUS_HEALTHY' } },
      { health: { status: 'STATUS_DEGRADED' } },
    ]);
    stream.cancel();
  });
});
