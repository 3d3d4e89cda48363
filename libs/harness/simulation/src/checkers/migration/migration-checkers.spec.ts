import { createSnapshotDelta, emptyImage, type MetadataImage, type PartitionRecord } from '@milena/metadata';
import { NO_NODE, offset, uuidFromBytes, ZERO_UUID } from '@milena/model';
import { createWorld } from '../../world';
import { LeaderPerEpoch } from './leader-per-epoch';
import { ZookeeperPrefix } from './zookeeper-prefix';

const topicId = uuidFromBytes(Buffer.alloc(16, 1));

/** Returns an image at offset `at` with one partition; without `state`, an image with no topic. */
function imageAt(at: number, state?: Partial<PartitionRecord>): MetadataImage {
  const delta = createSnapshotDelta(emptyImage, { offset: offset(at), epoch: 1 });
  if (state === undefined) return delta.apply();
  delta.load({ type: 'TopicRecord', name: 'events', topicId });
  delta.load({
    type: 'PartitionRecord',
    topicId,
    partitionId: 0,
    replicas: [1, 2],
    directories: [ZERO_UUID, ZERO_UUID],
    addingReplicas: [],
    removingReplicas: [],
    isr: [1, 2],
    leader: 1,
    leaderEpoch: 0,
    partitionEpoch: 0,
    leaderRecoveryState: 'RECOVERED',
    ...state,
  });
  return delta.apply();
}

describe('ZookeeperPrefix', () => {
  const shrunk = { isr: [1], partitionEpoch: 1 };
  const ledBy = (leader: number) => ({
    state: () => ({ leader, leaderEpoch: 0, isr: [1, 2], leaderRecoveryState: 'RECOVERED' as const }),
  });

  it.each([
    ['the loaded state before the first write', {}, -1, true],
    ['the state at its offset', shrunk, 25, true],
    ['a committed change that is ahead of its offset', shrunk, 10, true],
    ['a committed deletion', undefined, 20, true],
    ['a state that is behind its offset', {}, 20, false],
    ['a topic that was deleted before its offset', shrunk, 30, false],
    ['an uncommitted state', { isr: [1], partitionEpoch: 2 }, 10, false],
  ])('checks %s', (_, stored, upTo, isValid) => {
    const world = createWorld(1);
    const prefix = new ZookeeperPrefix(world, ledBy(1));
    for (const image of [imageAt(10, {}), imageAt(20, shrunk), imageAt(30)]) prefix.committed(image);
    prefix.check(imageAt(0, stored), upTo);
    expect(world.violation?.invariant).toBe(isValid ? undefined : 'M1 ZooKeeper holds a prefix');
  });

  it.each([
    ['the leader that the load has cleared', 1, { leader: NO_NODE }, {}, true],
    ['no leader for a loaded partition that has one', NO_NODE, {}, {}, false],
    ['no leader after a change that has one', NO_NODE, {}, shrunk, false],
    ['a leader after a change that has none', 1, {}, { ...shrunk, leader: NO_NODE }, false],
  ])('checks a znode with %s', (_, leader, loaded, changed, isValid) => {
    const world = createWorld(1);
    const prefix = new ZookeeperPrefix(world, ledBy(leader));
    prefix.committed(imageAt(10, loaded));
    prefix.committed(imageAt(20, { ...loaded, ...changed }));
    prefix.check(imageAt(0, changed), 20);
    expect(world.violation?.invariant).toBe(isValid ? undefined : 'M1 ZooKeeper holds a prefix');
  });

  it('reports a topic that ZooKeeper lacks', () => {
    const world = createWorld(1);
    const prefix = new ZookeeperPrefix(world, ledBy(1));
    prefix.committed(imageAt(10, {}));
    prefix.check(imageAt(0), 10);
    expect(world.violation?.message).toContain('ZooKeeper has nothing for topic events');
  });
});

describe('LeaderPerEpoch', () => {
  it.each([
    ['no leader in the same epoch', { leader: NO_NODE }, true],
    ['another leader in the next epoch', { leader: 2, leaderEpoch: 1 }, true],
    ['another leader in the same epoch', { leader: 2 }, false],
  ])('checks %s', (_, state, isValid) => {
    const world = createWorld(1);
    const leaders = new LeaderPerEpoch(world);
    leaders.check('ZooKeeper', imageAt(1, {}));
    leaders.check('broker-1', imageAt(2, state));
    expect(world.violation?.invariant).toBe(isValid ? undefined : 'M2 one leader per leader epoch');
  });
});
