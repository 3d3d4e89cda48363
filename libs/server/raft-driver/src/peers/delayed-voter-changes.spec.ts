import { addVoterRpc, removeVoterRpc } from '@milena/cluster-protocol';
import { createQuorumLeaderChannel, sendVoterChange } from '@milena/controller-client';
import type { Channel, Connector } from '@milena/platform';
import { createSeededRandom } from '@milena/platform/testing';
import { readMetaProperties } from '../storage/meta-properties';
import { DriverCluster, endpointOf } from '../testing/driver-cluster';

/** Three voters, and an operator whose next voter change can be held back after its connection was reset. */
async function setUp() {
  const cluster = await DriverCluster.start({ voters: [1, 2, 3] });
  await cluster.commit('first');
  const { time } = cluster;
  const direct = cluster.network.join('operator').connector;
  const delay = { isOn: false, calls: [] as Parameters<Channel['unary']>[] };
  const connector: Connector = {
    connect(...target) {
      const channel = direct.connect(...target);
      const unary = channel.unary.bind(channel);
      channel.unary = (...call) => {
        if (!delay.isOn || ![addVoterRpc.method, removeVoterRpc.method].includes(call[0])) return unary(...call);
        delay.isOn = false;
        delay.calls.push(call);
        return Promise.resolve({ ok: false, error: { reason: 'reset', message: 'delayed' } });
      };
      return channel;
    },
  };
  const platform = { clock: time.clock, timers: time.timers, random: createSeededRandom(1) };
  const quorum = createQuorumLeaderChannel({ platform, connector, bootstrap: [1, 2, 3].map(endpointOf) });
  const leaderId = () => cluster.active()!.nodeId;
  const id = (leaderId() % 3) + 1;
  const voter = { id, directoryId: readMetaProperties(cluster.disk(id), '/data')!.directoryId };
  const add = { type: 'addVoter', voter, endpoint: endpointOf(id), timeoutMs: 5_000, ackWhenCommitted: true } as const;
  const call = { timeoutMs: 10_000 };
  const sends = {
    add: () => sendVoterChange(quorum, add, call),
    remove: () => sendVoterChange(quorum, { type: 'removeVoter', voter }, call),
  };
  return {
    cluster,
    delay,
    async change(kind: keyof typeof sends) {
      expect(await time.resolve<unknown>(sends[kind](), 11_000)).toMatchObject({ value: { error: 'NONE' } });
    },
    async deliverDelayed() {
      const outcome = await time.resolve(
        direct.connect(endpointOf(leaderId()), 'late').unary(...delay.calls[0]!),
        11_000,
      );
      return outcome.ok ? 'executed' : outcome.error.failure?.code;
    },
    isVoter: () =>
      cluster
        .node(leaderId())
        .driver.describe()
        .voters.some((each) => each.id === id),
  };
}

describe.each([
  ['remove', 'add'],
  ['add', 'remove'],
] as const)('a delayed attempt to %s a voter does not undo the next request to %s it', (delayed, later) => {
  it.each(['the same leader', 'the next leader'])('on %s', async (leader) => {
    const { cluster, delay, change, deliverDelayed, isVoter } = await setUp();
    if (delayed === 'add') await change('remove');
    delay.isOn = true;
    await change(delayed);
    await change(later);
    if (leader === 'the next leader') {
      const active = cluster.active()!;
      cluster.node(active.nodeId).driver.resign(active.epoch);
      await cluster.activeWithin(10_000, active);
    }
    await cluster.time.advance(3_000);
    expect([await deliverDelayed(), isVoter()]).toEqual(['INVALID_UPDATE_VERSION', later === 'add']);
  });
});
