import {
  createDelta,
  emptyImage,
  type MetadataImage,
  type MetadataRecord,
  type PartitionRecord,
  type ZnodeChange,
} from '@milena/metadata';
import { addOffset, offset, uuidFromBytes, ZERO_UUID } from '@milena/model';
import { createMemoryDisk } from '@milena/platform/testing';
import { controllerEpochBody, OPEN_ACL, partitionStateBody, topicBody } from '@milena/zookeeper';
import { createWorld } from '../../world';
import { ReplicaDeletionChecker } from './replica-deletion-checker';
import { OneWriter } from './one-writer';
import { BrokerMetadataChecker } from './broker-metadata-checker';
import { WrittenPartitions } from './written-partitions';

const ID = uuidFromBytes(Buffer.alloc(16, 1));
const OTHER_ID = uuidFromBytes(Buffer.alloc(16, 2));
const STATE_PATH = '/brokers/topics/events/partitions/0/state';

function write(path: string, data: Buffer): ZnodeChange {
  return { kind: 'data', path, data };
}

function create(path: string, data: Buffer): ZnodeChange {
  return { kind: 'create', path, data, acl: OPEN_ACL, lifetime: {} };
}

function state(leader: number, leaderEpoch: number): Buffer {
  return partitionStateBody({ leader, leaderEpoch, isr: [1, 2], leaderRecoveryState: 'RECOVERED' }, 1);
}

function assignment(topicId: string, replicas: readonly number[]): Buffer {
  return topicBody({ topicId, assignment: [{ replicas, addingReplicas: [], removingReplicas: [] }] });
}

/** Returns the recorded history of a partition that is led by broker 1, then by broker 2. */
function written(world = createWorld(1)) {
  const partitions = new WrittenPartitions(world);
  partitions.changed([create('/brokers/topics/events', assignment(ID, [1, 2])), create(STATE_PATH, state(1, 0))]);
  partitions.changed([write(STATE_PATH, state(2, 1))]);
  return { world, partitions };
}

describe('K1, one controller writes', () => {
  const epoch = (value: number) => [write('/controller_epoch', controllerEpochBody(value))];
  const topic = [create('/config/topics/events', Buffer.from('{}'))];

  it.each([
    ['the controller that raised the epoch last', [epoch(1), 7, topic, 7, epoch(2), 8, topic, 8], undefined],
    ['a deposed controller', [epoch(1), 7, epoch(2), 8, topic, 7], 'K1 one controller writes'],
    ['two controllers in one epoch', [epoch(1), 7, epoch(1), 8], 'K1 one controller writes'],
    ['a broker that registers', [epoch(1), 7, [create('/brokers/ids/3', Buffer.from('{}'))], 9], undefined],
    ['an operator', [epoch(1), 7, topic, 99], undefined],
  ])('checks %s', (_what, history, verdict) => {
    const world = createWorld(1);
    const writer = new OneWriter(world);
    writer.permit(99);
    for (let at = 0; at < history.length; at += 2) {
      writer.changed(history[at] as readonly ZnodeChange[], history[at + 1] as number);
    }
    expect(world.violation?.invariant).toBe(verdict);
  });
});

describe('K2, leader epochs grow', () => {
  it.each([
    ['a later epoch', state(1, 2), undefined],
    ['the same leader with another ISR', state(2, 1), undefined],
    ['an older epoch', state(2, 0), 'K2 leader epochs grow'],
    ['another leader in the same epoch', state(1, 1), 'K2 leader epochs grow'],
  ])('checks %s', (_what, next, verdict) => {
    const { world, partitions } = written();
    partitions.changed([write(STATE_PATH, next)]);
    expect(world.violation?.invariant).toBe(verdict);
  });
});

describe('K3, brokers know what was written', () => {
  const partition: PartitionRecord = {
    type: 'PartitionRecord',
    topicId: ID,
    partitionId: 0,
    leader: 2,
    leaderEpoch: 1,
    partitionEpoch: 1,
    replicas: [1, 2],
    isr: [1, 2],
    addingReplicas: [],
    removingReplicas: [],
    leaderRecoveryState: 'RECOVERED',
    directories: [ZERO_UUID, ZERO_UUID],
  };

  function reported(changes: Partial<PartitionRecord> = {}, end = 10): MetadataImage {
    const records: MetadataRecord[] = [
      { type: 'TopicRecord', topicId: ID, name: 'events' },
      { ...partition, ...changes },
    ];
    const delta = createDelta(emptyImage);
    records.forEach((record, index) => delta.replay(record, addOffset(offset(end), index), 1));
    return delta.apply();
  }

  function verdict(...images: readonly (readonly [life: number, image: MetadataImage])[]): string | undefined {
    const { world, partitions } = written();
    const brokers = new BrokerMetadataChecker(world, partitions);
    for (const [incarnation, image] of images) brokers.check(3, incarnation, image);
    return world.violation?.invariant;
  }

  it('accepts a state that was once written, a state without a leader, and a restarted broker', () => {
    expect(verdict([1, reported()])).toBeUndefined();
    expect(verdict([1, reported({ leader: -1 })])).toBeUndefined();
    const former = reported({ leader: 1, leaderEpoch: 0, partitionEpoch: 0 }, 5);
    expect(verdict([1, reported()], [2, former])).toBeUndefined();
  });

  it('reports a state that was never written, and a broker that goes back to older metadata', () => {
    const broken = 'K3 brokers know what was written';
    expect(verdict([1, reported({ leader: 1 })])).toBe(broken);
    expect(verdict([1, reported({ partitionEpoch: 2 })])).toBe(broken);
    expect(verdict([1, reported()], [1, reported({}, 5)])).toBe(broken);
    expect(verdict([1, reported()], [1, reported({ leader: 1, leaderEpoch: 0, partitionEpoch: 0 }, 20)])).toBe(broken);
  });
});

describe('K4, replicas of live topics stay', () => {
  function verdict(broker: number, topicId: string): string | undefined {
    const { world, partitions } = written();
    const disk = createMemoryDisk();
    disk.makeDirectory('/data/events-0');
    const file = disk.open('/data/events-0/partition.metadata', { create: true });
    file.pwrite(Buffer.from(`version: 0\ntopic_id: ${topicId}`), 0);
    new ReplicaDeletionChecker(world, partitions).renames(broker, disk, '/data/events-0');
    return world.violation?.invariant;
  }

  it('reports a deleted replica, unless it belongs to an earlier topic or to another broker', () => {
    expect(verdict(1, ID)).toBe('K4 replicas of live topics');
    expect(verdict(1, OTHER_ID)).toBeUndefined();
    expect(verdict(3, ID)).toBeUndefined();
  });
});
