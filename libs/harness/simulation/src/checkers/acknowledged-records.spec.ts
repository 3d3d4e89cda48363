import { createDelta, emptyImage, type MetadataImage, type MetadataRecord } from '@milena/metadata';
import { offset, uuidFromBytes } from '@milena/model';
import type { BatchMark } from '../read-log';
import { createWorld } from '../world';
import { AcknowledgedRecords, type WatchedBroker } from './acknowledged-records';

const ID = uuidFromBytes(Buffer.alloc(16, 1));
const AT = { topic: 't', partition: 0 };
/** By which a broker is registered. */
const epochOf = (nodeId: number): number => 100 + nodeId;

/** What a broker has of the partition. */
interface Held {
  readonly end: number;
  readonly highWatermark?: number;
  /** Epoch of its records; 1 unless said otherwise. */
  readonly epoch?: number;
  readonly synced?: number;
  /** Where it takes its log for synced, since a sync failed. */
  readonly believed?: number;
  /** Whether its process is gone, so that only its files are there. */
  readonly isDown?: boolean;
  /** Of the life it has; the registered one unless said otherwise. */
  readonly brokerEpoch?: number;
}

interface Scene {
  readonly minIsr?: number;
  readonly replicas?: readonly number[];
  readonly partitionEpoch?: number;
  readonly isr?: readonly number[];
  readonly elr?: readonly number[];
  readonly flushes?: boolean;
  readonly survivesCrashes?: boolean;
}

function imageOf({
  minIsr = 2,
  replicas = [1, 2, 3],
  partitionEpoch = 0,
  isr = [1, 2],
  elr = [],
  flushes = false,
}: Scene): MetadataImage {
  const shared = {
    leaderRecoveryState: 'RECOVERED',
    addingReplicas: [],
    removingReplicas: [],
    lastKnownElr: [],
  } as const;
  const config = (name: string, value: string): MetadataRecord => {
    return { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 't', name, value };
  };
  const records: MetadataRecord[] = [
    { type: 'TopicRecord', name: 't', topicId: ID },
    {
      ...{ type: 'PartitionRecord', topicId: ID, partitionId: 0, replicas, directories: replicas.map(() => ID) },
      ...{ isr, elr, leader: isr[0] ?? -1, leaderEpoch: 1, partitionEpoch, ...shared },
    },
    config('min.insync.replicas', `${minIsr}`),
    ...(flushes ? [config('flush.messages', '1')] : []),
  ];
  const delta = createDelta(emptyImage);
  records.forEach((record, index) => delta.replay(record, offset(index), 1));
  for (const brokerId of [1, 2, 3]) {
    const facts = { incarnationId: ID, listeners: [], features: [], logDirectories: [ID] };
    const standing = { fenced: false, inControlledShutdown: false };
    delta.replay({ type: 'RegisterBrokerRecord', brokerId, ...facts, ...standing }, offset(epochOf(brokerId)), 1);
  }
  return delta.apply();
}

function brokerWith(nodeId: number, held: Held, image?: MetadataImage): WatchedBroker {
  const { end, highWatermark = 0, epoch = 1, synced = end, isDown = false, brokerEpoch = epochOf(nodeId) } = held;
  const log = {
    ...{ topicPartition: AT, topicId: ID, logEndOffset: offset(end), recoveryPoint: offset(held.believed ?? synced) },
    epochAt: () => epoch,
  };
  const batchesTo = (last: number): readonly BatchMark[] =>
    Array.from({ length: last }, (_, at) => ({ baseOffset: at, lastOffset: at, epoch, crc: 0 }));
  return {
    ...{ nodeId, host: `broker-${nodeId}`, brokerEpoch: () => brokerEpoch },
    image: () => image,
    machine: { hasFailedSync: held.believed !== undefined },
    replicas: () => (isDown ? [] : [log]),
    replica: () => (isDown ? undefined : log),
    highWatermark: () => (isDown ? undefined : highWatermark),
    batches: (_, what) => batchesTo(what === 'durable' ? synced : end),
  };
}

/** What is found wrong when brokers 1, 2 and 3 have this. */
function verdict(held: readonly Held[], scene: Scene = {}): string | undefined {
  const world = createWorld(1);
  const image = imageOf(scene);
  const brokers = held.map((each, index) => brokerWith(index + 1, each));
  const { survivesCrashes = true } = scene;
  new AcknowledgedRecords({ world, brokers, image: () => image, survivesCrashes }).check();
  return world.violation?.invariant;
}

const LEADER: Held = { end: 5, highWatermark: 4 };

it.each<[string, readonly Held[], Scene]>([
  ['two in sync have it', [LEADER, { end: 4 }, { end: 0 }], {}],
  ['nothing is committed', [{ end: 5 }, { end: 0 }, { end: 0 }], {}],
  ['one is enough for the topic', [LEADER, { end: 0 }, { end: 0 }], { minIsr: 1, isr: [1] }],
  ['the other one went down with it in its files', [LEADER, { end: 4, isDown: true }, { end: 0 }], {}],
  [
    'it was synced before a restart that forgot how far',
    [LEADER, { end: 4, isDown: true }, { end: 0 }],
    { flushes: true },
  ],
  [
    'somebody lost it and is not registered since',
    [LEADER, { end: 4 }, { end: 1, brokerEpoch: 9 }],
    { isr: [1, 2, 3], survivesCrashes: false },
  ],
])('accepts that %s', (_what, held, scene) => {
  expect(verdict(held, scene)).toBeUndefined();
});

it.each<[string, string, readonly Held[], Scene]>([
  ['too few have it', 'P1 acknowledged on min', [LEADER, { end: 3 }, { end: 0 }], { isr: [1] }],
  ['too few have synced it', 'P1 acknowledged on min', [LEADER, { end: 4, synced: 3 }, { end: 0 }], { flushes: true }],
  [
    'one in sync believes a sync that failed',
    'P1 a failed sync',
    [LEADER, { end: 4 }, { end: 4, synced: 3, believed: 4 }],
    { isr: [1, 2, 3], flushes: true },
  ],
  ['one in sync lacks it', 'P10', [LEADER, { end: 4 }, { end: 3 }], { isr: [1, 2, 3] }],
  ['an eligible one lacks it', 'P10', [LEADER, { end: 4 }, { end: 3 }], { elr: [3] }],
  ['one in sync has other records there', 'P10', [LEADER, { end: 4 }, { end: 6, epoch: 2 }], { isr: [1, 2, 3] }],
])('finds that %s', (_what, invariant, held, scene) => {
  expect(verdict(held, scene)).toMatch(invariant);
});

describe('a replica that a reassignment removed', () => {
  const reassigned: Scene = { replicas: [1, 3], isr: [1], flushes: true, partitionEpoch: 1 };
  const P1 = 'P1 acknowledged on min.insync.replicas';

  it.each<[string, Held, Scene, string | undefined]>([
    ['counts if it had synced the records and the leader lags', { end: 4 }, {}, undefined],
    ['does not count if it had not synced them', { end: 4, synced: 3 }, {}, P1],
    ['does not count if it had other records', { end: 4, epoch: 0 }, {}, P1],
    ['does not count once the leader knows of the removal', { end: 4 }, reassigned, P1],
    ['does not count after it was assigned again', { end: 4 }, { partitionEpoch: 2 }, P1],
  ])('%s', (_what, removed, ofLeader, invariant) => {
    const world = createWorld(1);
    const image = imageOf(reassigned);
    const brokers = [brokerWith(1, LEADER, imageOf(ofLeader)), brokerWith(2, { end: 0 }), brokerWith(3, { end: 0 })];
    const records = new AcknowledgedRecords({ world, brokers, image: () => image, survivesCrashes: true });
    records.checkNow(brokerWith(2, removed));
    records.check();
    expect(world.violation?.invariant).toBe(invariant);
  });
});

it('finds that a client was told of what is not committed', () => {
  const world = createWorld(1);
  const image = imageOf({});
  const brokers = [LEADER, { end: 4 }, { end: 4 }].map((each, index) => brokerWith(index + 1, each));
  const records = new AcknowledgedRecords({ world, brokers, image: () => image, survivesCrashes: true });
  records.check();
  records.told(AT, 4);
  expect(world.violation).toBeUndefined();
  records.told(AT, 5);
  expect(world.violation?.invariant).toMatch('P2 what clients know is committed');
});
