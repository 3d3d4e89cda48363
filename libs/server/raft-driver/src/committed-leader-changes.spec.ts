import type { CommittedLeaderChange, MetadataLogListener } from './metadata-log';
import type { RaftDriver } from './raft-driver';
import { DriverCluster } from './testing/driver-cluster';

/** Records batches and leader changes in one sequence. */
function eventsOf(driver: RaftDriver): readonly (string | CommittedLeaderChange)[] {
  const scenario: (string | CommittedLeaderChange)[] = [];
  const listener: MetadataLogListener = {
    onSnapshot: ({ id }) => void scenario.push(`snapshot ${id.offset}-${id.epoch}`),
    onCommitted: ({ records }) => void scenario.push(...records.map(String)),
    onCommittedLeaderChange: (change) => void scenario.push(change),
    onLeader() {},
    onLeaderChange() {},
    onResigned() {},
    onDelivered() {},
    onLocalReplayDone: undefined,
    onElection() {},
    onReplicaLost() {},
  };
  driver.subscribe(listener);
  return scenario;
}

describe('committed leader changes', () => {
  it('are delivered in log order among the batches, identically on every node and after a restart', async () => {
    const cluster = await DriverCluster.start({ voters: [1, 2, 3] });
    const first = await cluster.activeWithin(1000);
    await cluster.commit('a');
    const { driver: early } = await cluster.startObserver(10);
    const sequences = [eventsOf(early)];
    cluster.kill(first.nodeId);
    const second = await cluster.activeWithin(5000, first);
    await cluster.commit('b');
    await cluster.stop(10);
    const { driver: late } = await cluster.run(10, 'observer', [1, 2, 3]);
    sequences.push(eventsOf(late), eventsOf(cluster.node(second.nodeId).driver));
    await cluster.commit('c');
    await cluster.time.advance(100);
    const [, complete] = sequences;
    expect(complete).toMatchObject([
      { leaderId: first.nodeId, epoch: first.epoch },
      'a',
      { leaderId: second.nodeId, epoch: second.epoch },
      'b',
      'c',
    ]);
    expect(sequences[0]).toEqual(complete?.slice(0, -1));
    expect(sequences[2]).toEqual(complete);
  });

  it('include the leader of the epoch in which a loaded snapshot ends', async () => {
    const cluster = await DriverCluster.start({ voters: [1, 2, 3] });
    const first = await cluster.activeWithin(1000);
    await cluster.commit('a');
    await cluster.startObserver(10);
    await cluster.commit('b');
    const { id } = await cluster.snapshot(10);
    await cluster.stop(10);
    const { driver } = await cluster.run(10, 'observer', [1, 2, 3]);
    const scenario = eventsOf(driver);
    await cluster.commit('c');
    cluster.kill(first.nodeId);
    const second = await cluster.activeWithin(5000, first);
    await cluster.commit('d');
    expect(scenario).toMatchObject([
      `snapshot ${id.offset}-${id.epoch}`,
      { leaderId: first.nodeId, epoch: first.epoch, offset: id.offset - 1 },
      'c',
      { leaderId: second.nodeId, epoch: second.epoch },
      'd',
    ]);
  });

  it('have the last offset of the batch that also contains the voters', async () => {
    const cluster = await DriverCluster.start({ voters: [1] });
    await cluster.activeWithin(1000);
    const scenario = eventsOf(cluster.node(1).driver);
    await cluster.commit('a');
    const [change] = scenario;
    const [batch] = cluster.node(1).listener.batches;
    expect(change).toMatchObject({ leaderId: 1, offset: (batch?.baseOffset ?? 0) - 1 });
  });
});

describe('onDelivered', () => {
  it('reports up to the high watermark, although control batches are not delivered', async () => {
    const cluster = await DriverCluster.start({ voters: [1, 2, 3] });
    await cluster.activeWithin(1000);
    const { driver } = await cluster.startObserver(10);
    const ends: number[] = [];
    driver.subscribe({
      onSnapshot() {},
      onCommitted() {},
      onDelivered: (end) => void ends.push(end),
      onLeader() {},
      onLeaderChange() {},
      onResigned() {},
      onCommittedLeaderChange() {},
      onLocalReplayDone: undefined,
      onElection() {},
      onReplicaLost() {},
    });
    await cluster.time.advance(100);
    expect(ends.at(-1)).toBe(driver.highWatermark());
    await cluster.commit('a');
    await cluster.time.advance(10);
    expect(ends.at(-1)).toBe(driver.highWatermark());
    expect(ends).toEqual(ends.toSorted((left, right) => left - right));
  });
});
