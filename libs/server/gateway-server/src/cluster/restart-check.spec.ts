import { brokerAdminRpcs, describeQuorumRpc } from '@milena/cluster-protocol';
import type { MetadataRecord } from '@milena/metadata';
import { success } from '@milena/model';
import { broker, GatewayFixture, served, topic } from '../testing/gateway-fixture';

const METHOD = 'ClusterService/GetRestartCheck';

/** A partition on brokers 1 and 2. Only broker 2 responds, with `response`. */
async function clusterWith(
  response: { readonly minInsyncReplicas: number; readonly isReady: boolean; readonly supervisedIds?: number[] },
  more: readonly MetadataRecord[] = [],
) {
  const fixture = await GatewayFixture.with([broker(1), broker(2), ...topic('t', 1, [1]), ...more]);
  const quorum = { type: 'describeQuorum', error: 'NONE', clusterId: 'cluster', leaderId: 101, epoch: 1 } as const;
  fixture.server(
    'controller',
    9093,
    served(describeQuorumRpc, () => success({ ...quorum, voters: [], observers: [] })),
  );
  const factors = { offsetsReplicationFactor: 3, transactionStateReplicationFactor: 3, shareStateReplicationFactor: 3 };
  const disks = {
    hasFullLogDirectory: false,
    offlineLogDirectoryCount: 0,
    stalledLogDirectories: [],
    strayDirectoryCount: 0,
    strayBytes: 0,
    supervisedIds: [],
    corruptReplicas: [],
  };
  fixture.server(
    'broker2',
    9094,
    served(brokerAdminRpcs.getReplicationConfig, () => success({ ...factors, ...disks, ...response })),
  );
  return fixture;
}

describe('GetRestartCheck', () => {
  it("uses the brokers' min.insync.replicas, not the gateway's", async () => {
    const fixture = await clusterWith({ minInsyncReplicas: 2, isReady: true });
    expect((await fixture.call(METHOD, { nodeId: 1 }))['restartCheck']).toMatchObject({
      safe: true,
      neverSafe: { partitionCount: 1, partitions: [{ partition: 'topics/t/partitions/0', minInsyncReplicas: 2 }] },
    });
  });

  it('does not count a restarted broker whose previous incarnation is still in the ISR', async () => {
    const fixture = await clusterWith({ minInsyncReplicas: 1, isReady: false });
    expect((await fixture.call(METHOD, { nodeId: 1 }))['restartCheck']).toMatchObject({
      offline: { partitionCount: 1 },
    });
  });

  it('covers the brokers that a sibling reports for the supervisor of a broker that does not respond', async () => {
    const fixture = await clusterWith({ minInsyncReplicas: 1, isReady: true, supervisedIds: [2, 1] });
    expect((await fixture.call(METHOD, { nodeId: 1 }))['restartCheck']).toMatchObject({ nodeIds: [1, 2], safe: false });
  });

  it("assumes that a machine's brokers have one supervisor, unless they respond", async () => {
    const machine = [1, 2, 3].map((id) => ({ ...broker(id), machineId: 'm' }) as MetadataRecord);
    const fixture = await clusterWith({ minInsyncReplicas: 1, isReady: true }, machine);
    expect((await fixture.call(METHOD, { nodeId: 1 }))['restartCheck']).toMatchObject({ nodeIds: [1, 3], safe: true });
    expect((await fixture.call(METHOD, { nodeId: 2 }))['restartCheck']).toMatchObject({ nodeIds: [2] });
    expect((await fixture.call(METHOD, { machineId: 'm' }))['restartCheck']).toMatchObject({ nodeIds: [1, 2, 3] });
  });

  it('is not safe without a controller', async () => {
    const fixture = await GatewayFixture.with([broker(1)]);
    fixture.isControllerUp = false;
    const { restartCheck } = await fixture.call(METHOD, { nodeId: 1 });
    expect(restartCheck).toEqual({
      nodeId: 1,
      nodeIds: [1],
      safe: false,
      reasons: [expect.stringContaining('unknown')],
    });
  });

  it('rejects a missing and an unknown node id', async () => {
    const fixture = await clusterWith({ minInsyncReplicas: 1, isReady: true });
    expect((await fixture.call(METHOD)).failure?.code).toBe('INVALID_REQUEST');
    expect((await fixture.call(METHOD, { nodeId: 7 })).failure?.code).toBe('BROKER_ID_NOT_REGISTERED');
  });
});
