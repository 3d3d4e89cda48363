import {
  createDelta,
  emptyImage,
  type MetadataImage,
  type MetadataRecord,
  type PartitionState,
} from '@milena/metadata';
import { offset, uuidFromBytes } from '@milena/model';
import { createWorld } from '../world';
import { UncleanElectionRequests } from './unclean-election-requests';
import { PartitionRules } from './partition-rules';

const ID = uuidFromBytes(Buffer.alloc(16, 1));
const TOPIC = ID;
const STATE: PartitionState = {
  replicas: [1, 2, 3],
  isr: [1, 2],
  leader: 1,
  leaderEpoch: 0,
  partitionEpoch: 0,
  leaderRecoveryState: 'RECOVERED',
  directories: [ID, ID, ID],
  addingReplicas: [],
  removingReplicas: [],
  elr: [],
  lastKnownElr: [],
};

function replay(image: MetadataImage, records: readonly MetadataRecord[]): MetadataImage {
  const delta = createDelta(image);
  records.forEach((record, index) => delta.replay(record, offset(image.provenance.offset + 1 + index), 1));
  return delta.apply();
}

const partition = (state: Partial<PartitionState>): MetadataRecord => {
  return { type: 'PartitionRecord', topicId: TOPIC, partitionId: 0, ...STATE, ...state };
};
const configured = (name: string, value: string): MetadataRecord => {
  return { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 't', name, value };
};
const ELR: MetadataRecord = { type: 'FeatureLevelRecord', name: 'eligible.leader.replicas.version', featureLevel: 1 };

/** Returns the violated invariant, if any, when a partition changes from `was` to `now`. */
function verdict(
  was: Partial<PartitionState>,
  now: Omit<Partial<PartitionState>, 'leaderEpoch' | 'partitionEpoch'>,
  { settings = [], demanded = false }: { settings?: readonly MetadataRecord[]; demanded?: boolean } = {},
): string | undefined {
  const world = createWorld(1);
  const demands = new UncleanElectionRequests();
  if (demanded) demands.open('t', 0);
  const topic: MetadataRecord = { type: 'TopicRecord', name: 't', topicId: TOPIC };
  const before = replay(emptyImage, [ELR, topic, ...settings, partition(was)]);
  const change: MetadataRecord = { type: 'PartitionChangeRecord', topicId: TOPIC, partitionId: 0, ...now };
  new PartitionRules(world, demands).checkChange(change, before, replay(before, [change]));
  return world.violation?.invariant;
}

const UNCLEAN = { leader: 3, isr: [3] };

it.each([
  ['a leader from the ISR', {}, { leader: 2, isr: [2] }],
  ['a leader from the ELR', { isr: [], elr: [3], leader: -1 }, { leader: 3, isr: [3], elr: [] }],
  ['nobody', {}, { leader: -1, isr: [], elr: [1, 2] }],
  [
    'a leader that joins the ISR as its reassignment completes',
    { replicas: [3, 1], isr: [1], addingReplicas: [3], removingReplicas: [1], directories: [ID, ID] },
    { replicas: [3], isr: [3], leader: 3, addingReplicas: [], removingReplicas: [], directories: [ID] },
  ],
])('accepts %s', (_what, was, now) => {
  expect(verdict(was, now)).toBeUndefined();
});

it('accepts an unclean election that is enabled or requested, if the leader is marked RECOVERING', () => {
  const now = { ...UNCLEAN, leaderRecoveryState: 'RECOVERING' as const };
  const settings = [configured('unclean.leader.election.enable', 'true')];
  expect(verdict({}, now)).toBe('P11 clean election');
  expect(verdict({}, now, { settings })).toBeUndefined();
  expect(verdict({}, now, { demanded: true })).toBeUndefined();
  expect(verdict({}, UNCLEAN, { settings })).toBe('P11 unclean leaders are marked RECOVERING');
});

it('accepts a leader that joins the ISR only from a leader in maintenance mode that stays in the ISR', () => {
  const mode = { brokerId: 1, mode: 'MAINTENANCE', stall: '', directoryIds: [], initialReplicas: 0 } as const;
  const limits = { concurrentMovesMax: 0, throttleBytesPerSecond: 0 };
  const settings: MetadataRecord[] = [{ type: 'BrokerModeRecord', ...mode, ...limits }];
  const was = { isr: [1] };
  const now = { leader: 3, isr: [1, 3] };
  expect(verdict(was, now, { settings })).toBeUndefined();
  expect(verdict(was, now)).toBe('P11 clean election');
  expect(verdict(was, UNCLEAN, { settings })).toBe('P11 clean election');
});

describe('an offline partition with an empty ISR and ELR', () => {
  const was = { leader: -1, isr: [], lastKnownElr: [1, 2] };
  const elected = (leader: number) => ({ leader, isr: [leader], leaderRecoveryState: 'RECOVERING' as const });
  const unfenced = (brokerId: number): MetadataRecord => ({
    type: 'RegisterBrokerRecord',
    brokerId,
    incarnationId: ID,
    listeners: [],
    features: [],
    fenced: false,
    inControlledShutdown: false,
    logDirectories: [ID],
  });
  const settings = [unfenced(2), unfenced(3), configured('min.insync.replicas', '2')];
  const synced = [...settings, configured('flush.messages', '1')];

  it('allows an unclean election once every replica is back, and before that not even of its last known leader', () => {
    expect(verdict(was, elected(3), { settings: [...settings, unfenced(1)] })).toBeUndefined();
    expect(verdict(was, elected(1), { settings })).toBe('P11 clean election');
    expect(verdict(was, elected(3), { settings })).toBe('P11 clean election');
    expect(verdict(was, elected(3), { settings: synced })).toBe('P11 clean election');
  });

  it('allows no clean election of a replica that is not eligible, even with flush.messages=1', () => {
    expect(verdict(was, UNCLEAN, { settings: synced })).toBe('P11 clean election');
  });
});

it.each([
  ['a replica in both the ISR and the ELR', { isr: [1], elr: [1] }],
  ['an ELR although the ISR is large enough', { isr: [1], elr: [2] }],
])('reports %s', (_what, now) => {
  expect(verdict({}, now)).toBe('P8 valid ISR and ELR');
});

it('allows an ELR only while the ISR is below min.insync.replicas', () => {
  const settings = [configured('min.insync.replicas', '2')];
  expect(verdict({}, { isr: [1], elr: [2] }, { settings })).toBeUndefined();
});
