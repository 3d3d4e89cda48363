import { createDelta, emptyImage, type MetadataImage, type MetadataRecord } from '@milena/metadata';
import { offset, uuidFromBytes } from '@milena/model';
import type { BatchMark } from '../read-log';
import { createWorld } from '../world';
import { AcknowledgedRecords, type WatchedBroker } from './acknowledged-records';

const ID = uuidFromBytes(Buffer.alloc(16, 1));
const AT = { topic: 't', partition: 0 };
/** The broker epoch with which a broker is registered. */
const epochOf = (nodeId: number): number => 100 + nodeId;

/** The state of a broker's replica. */
interface Held {
  readonly end: number;
  readonly highWatermark?: number;
  /** Leader epoch of the replica's records; 1 by default. */
  readonly epoch?: number;
  readonly synced?: number;
  /** The recovery point that the broker wrongly reports after a failed sync. */
  readonly believed?: number;
  /** Whether the broker is down, so that only its files can be read. */
  readonly isDown?: boolean;
  /** Broker epoch of the current incarnation; by default the registered one. */
  readonly brokerEpoch?: number;
}

interface Fixture {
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
}: Fixture): MetadataImage {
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
      type: 'PartitionRecord',
      topicId: ID,
      partitionId: 0,
      replicas,
      directories: replicas.map(() => ID),
      isr,
      elr,
      leader: isr[0] ?? -1,
      leaderEpoch: 1,
      partitionEpoch,
      ...shared,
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
    topicPartition: AT,
    topicId: ID,
    logEndOffset: offset(end),
    recoveryPoint: offset(held.believed ?? synced),
    epochAt: () => epoch,
  };
  const batchesTo = (last: number): readonly BatchMark[] =>
    Array.from({ length: last }, (_, at) => ({ baseOffset: at, lastOffset: at, epoch, crc: 0 }));
  return {
    nodeId,
    host: `broker-${nodeId}`,
    brokerEpoch: () => brokerEpoch,
    image: () => image,
    machine: { hasFailedSync: held.believed !== undefined },
    replicas: () => (isDown ? [] : [log]),
    replica: () => (isDown ? undefined : log),
    highWatermark: () => (isDown ? undefined : highWatermark),
    batches: (_, what) => batchesTo(what === 'durable' ? synced : end),
  };
}

/** Returns the violated invariant, if any, when brokers 1, 2 and 3 hold these replicas. */
function verdict(held: readonly Held[], fixture: Fixture = {}): string | undefined {
  const world = createWorld(1);
  const image = imageOf(fixture);
  const brokers = held.map((each, index) => brokerWith(index + 1, each));
  const { survivesCrashes = true } = fixture;
  new AcknowledgedRecords({ world, brokers, image: () => image, survivesCrashes }).check();
  return world.violation?.invariant;
}

const LEADER: Held = { end: 5, highWatermark: 4 };

it.each<[string, readonly Held[], Fixture]>([
  ['two ISR members have the record', [LEADER, { end: 4 }, { end: 0 }], {}],
  ['nothing is committed', [{ end: 5 }, { end: 0 }, { end: 0 }], {}],
  ['one replica is enough for the topic', [LEADER, { end: 0 }, { end: 0 }], { minIsr: 1, isr: [1] }],
  ['the second replica is down with the record in its files', [LEADER, { end: 4, isDown: true }, { end: 0 }], {}],
  [
    'the record was synced before a restart that lost the recovery point',
    [LEADER, { end: 4, isDown: true }, { end: 0 }],
    { flushes: true },
  ],
  [
    'a broker lost the record and has not registered since',
    [LEADER, { end: 4 }, { end: 1, brokerEpoch: 9 }],
    { isr: [1, 2, 3], survivesCrashes: false },
  ],
])('accepts that %s', (_what, held, fixture) => {
  expect(verdict(held, fixture)).toBeUndefined();
});

it.each<[string, string, readonly Held[], Fixture]>([
  ['too few replicas have the record', 'P1 acknowledged on min', [LEADER, { end: 3 }, { end: 0 }], { isr: [1] }],
  [
    'too few replicas have synced the record',
    'P1 acknowledged on min',
    [LEADER, { end: 4, synced: 3 }, { end: 0 }],
    { flushes: true },
  ],
  [
    'an ISR member trusts a failed sync',
    'P1 a failed sync',
    [LEADER, { end: 4 }, { end: 4, synced: 3, believed: 4 }],
    { isr: [1, 2, 3], flushes: true },
  ],
  ['an ISR member lacks the record', 'P10', [LEADER, { end: 4 }, { end: 3 }], { isr: [1, 2, 3] }],
  ['an ELR member lacks the record', 'P10', [LEADER, { end: 4 }, { end: 3 }], { elr: [3] }],
  [
    'an ISR member has different records at that offset',
    'P10',
    [LEADER, { end: 4 }, { end: 6, epoch: 2 }],
    { isr: [1, 2, 3] },
  ],
])('finds that %s', (_what, invariant, held, fixture) => {
  expect(verdict(held, fixture)).toMatch(invariant);
});

describe('a replica that a reassignment removed', () => {
  const reassigned: Fixture = { replicas: [1, 3], isr: [1], flushes: true, partitionEpoch: 1 };
  const P1 = 'P1 acknowledged on min.insync.replicas';

  it.each<[string, Held, Fixture, string | undefined]>([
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

it('reports a client that saw uncommitted records', () => {
  const world = createWorld(1);
  const image = imageOf({});
  const brokers = [LEADER, { end: 4 }, { end: 4 }].map((each, index) => brokerWith(index + 1, each));
  const records = new AcknowledgedRecords({ world, brokers, image: () => image, survivesCrashes: true });
  records.check();
  records.checkSeenByClient(AT, 4);
  expect(world.violation).toBeUndefined();
  records.checkSeenByClient(AT, 5);
  expect(world.violation?.invariant).toMatch('P2 clients see only committed records');
});
