import { addVoterRpc, fetchSnapshotRpc, raftFetchRpc } from '@milena/cluster-protocol';
import { offset } from '@milena/model';
import type { ReplicaKey } from '@milena/raft';
import { readMetaProperties } from '../storage/meta-properties';
import { CLUSTER_ID, DriverCluster, endpointOf } from '../testing/driver-cluster';

/** A quorum with one committed record, and a caller of its leader that may not act as a voter. */
async function quorumWithImpostor(voters: readonly number[], areStatic = false) {
  const denied: string[] = [];
  const cluster = await DriverCluster.start({
    voters,
    areStatic,
    voterAccess: { allows: ({ peer }) => !peer.includes('impostor'), onDenied: (method) => denied.push(method) },
  });
  await cluster.commit('before');
  const { nodeId, epoch } = cluster.active()!;
  const leader = cluster.node(nodeId);
  const channel = cluster.network.join('impostor').connector.connect(endpointOf(nodeId), 'raft');
  const keyOf = (id: number) => ({ id, directoryId: readMetaProperties(cluster.disk(id), '/data')!.directoryId });
  const request = (replica: ReplicaKey) => ({ clusterId: CLUSTER_ID, replica, epoch });
  /** Acknowledges the leader's whole log as `replica`; resolves to the error of the response. */
  const fetchAs = (replica: ReplicaKey) =>
    cluster.time.resolve(
      new Promise<string>((resolve) => {
        const fetchOffset = leader.driver.describe().voters.find(({ id }) => id === nodeId)!.logEndOffset!;
        const fetch = {
          type: 'fetch',
          ...request(replica),
          fetchOffset,
          lastFetchedEpoch: epoch,
          maxWaitMs: 0,
        } as const;
        const onMessage = (bytes: Uint8Array) => resolve(raftFetchRpc.decodeResponse(bytes).error);
        channel.openStream(raftFetchRpc.method, { onMessage, onClosed() {} }).send(raftFetchRpc.encodeRequest(fetch));
      }),
    );
  const followers = voters.filter((id) => id !== nodeId);
  return { cluster, leader, epoch, followers, channel, denied, keyOf, request, fetchAs };
}

describe('a caller that may not act as a voter', () => {
  it.each([
    ['dynamic', false],
    ['static', true],
  ])('cannot make the leader of a %s quorum commit a record alone', async (_, areStatic) => {
    const { cluster, leader, epoch, followers, denied, keyOf, fetchAs } = await quorumWithImpostor(
      [1, 2, 3],
      areStatic,
    );
    for (const id of followers) cluster.kill(id);
    leader.driver.append(epoch, [Buffer.from('alone')]);
    const error = await fetchAs(keyOf(followers[0]!));
    await cluster.time.advance(100);
    expect(leader.listener.values).toEqual(['before']);
    expect([error, denied]).toEqual(['CLUSTER_AUTHORIZATION_FAILED', [raftFetchRpc.method]]);
    expect(await fetchAs({ id: 10 })).toBe('NONE');
  });

  it('cannot fetch a snapshot as a voter, which would count for check-quorum', async () => {
    const { cluster, epoch, followers, channel, denied, keyOf, request } = await quorumWithImpostor([1, 2, 3]);
    const errorOf = async (replica: ReplicaKey) => {
      const piece = { snapshotId: { offset: offset(1), epoch }, position: 0, maxBytes: 1 };
      const bytes = fetchSnapshotRpc.encodeRequest({ type: 'fetchSnapshot', ...request(replica), ...piece });
      const outcome = await cluster.time.resolve(channel.unary(fetchSnapshotRpc.method, bytes, { timeoutMs: 1000 }));
      return outcome.ok && fetchSnapshotRpc.decodeResponse(outcome.value).error;
    };
    expect(await errorOf(keyOf(followers[0]!))).toBe('CLUSTER_AUTHORIZATION_FAILED');
    expect(await errorOf({ id: 10 })).toBe('SNAPSHOT_NOT_FOUND');
    expect(denied).toEqual([fetchSnapshotRpc.method]);
  });

  it('cannot catch up in the name of a controller that is being added', async () => {
    const { cluster, leader, channel, keyOf, fetchAs } = await quorumWithImpostor([1]);
    await cluster.replaceDisk(2);
    // Without a bootstrap server that exists, controller 2 responds to the leader's probe and never fetches.
    await cluster.run(2, 'voter', [9]);
    expect(await fetchAs(keyOf(2))).toBe('NONE');
    const voter = { voter: keyOf(2), endpoint: endpointOf(2) };
    const request = { type: 'addVoter', clusterId: CLUSTER_ID, ...voter, timeoutMs: 500 } as const;
    const bytes = addVoterRpc.encodeRequest({ ...request, ackWhenCommitted: false });
    const outcome = await cluster.time.resolve(channel.unary(addVoterRpc.method, bytes, { timeoutMs: 1000 }));
    expect(outcome.ok && addVoterRpc.decodeResponse(outcome.value).message).toContain('still catching up');
    expect(leader.driver.describe().voters).toHaveLength(1);
  });
});
