import { partitionAfter, type PartitionState } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import { rulesWith, stateWith } from '../testing/partition-fixture';
import type { ReplicaLogEnd } from './most-complete-log';
import { recoverLeader, replicasToCompare, uncleanCandidate } from './recover-leader';

/** The state after a failure: replicas 1 to 3, of which 3 was the last ISR member and is down. */
interface Failure {
  readonly ends: readonly ReplicaLogEnd[];
  readonly state?: Partial<PartitionState>;
  readonly isOverdue?: boolean;
  readonly uncleanAllowed?: boolean;
  /** The active brokers. Default: those that have reported a log. */
  readonly active?: readonly number[];
}

const LEADERLESS = { leader: NO_NODE, isr: [], elr: [3], lastKnownElr: [3, 1] };

const end = (brokerId: number, lastEpoch: number, endOffset: number): ReplicaLogEnd => ({
  brokerId,
  lastEpoch,
  endOffset,
  epochStarts: [],
});

function recovered({ ends, state = {}, isOverdue = false, uncleanAllowed = false, active }: Failure) {
  const before = stateWith({ ...LEADERLESS, ...state });
  const isActive = (id: number) => (active ?? ends.map(({ brokerId }) => brokerId)).includes(id);
  const partition = { topicId: 'topic', partitionId: 0, state: before };
  const found = recoverLeader(partition, { logs: ends, isOverdue }, rulesWith({ uncleanAllowed, isActive }));
  if (found === undefined) return undefined;
  const { leader, isr, elr, leaderRecoveryState } = partitionAfter(before, found);
  return { leader, isr, elr, leaderRecoveryState };
}

it.each([
  ['an eligible replica is down', {}],
  ['the last known leader is down', { elr: [], lastKnownElr: [3] }],
  ['no replica is known to be complete', { elr: [], lastKnownElr: [] }],
])('no leader is elected when %s', (_name, state) => {
  expect(recovered({ ends: [end(1, 6, 80), end(2, 6, 81)], isOverdue: true, state })).toBeUndefined();
});

describe('after an unclean shutdown of every replica', () => {
  const failure = { state: { elr: [], lastKnownElr: [3, 1] } };
  const ends = [end(1, 6, 80), end(2, 6, 81), end(3, 6, 40)];

  it('the longest log is elected once all replicas are back, and the election counts as unclean', () => {
    expect(recovered({ ...failure, ends })).toEqual({
      leader: 2,
      isr: [2],
      elr: [],
      leaderRecoveryState: 'RECOVERING',
    });
  });

  it.each([1, 2, 3])('no leader is elected while broker %i is down', (down) => {
    expect(recovered({ ...failure, ends: ends.filter(({ brokerId }) => brokerId !== down) })).toBeUndefined();
  });

  it('a partition that has gained a leader meanwhile is unchanged', () => {
    const state = { leader: 3, isr: [3], elr: [] };
    expect(recovered({ ...failure, uncleanAllowed: true, state, ends: ends.slice(0, 1) })).toBeUndefined();
  });

  it('a leader is elected even if two logs continue the last known ELR differently', () => {
    const diverged = [end(1, 6, 80), end(2, 7, 81), end(3, 6, 40)];
    expect(recovered({ state: { elr: [], lastKnownElr: [3] }, ends: diverged })).toMatchObject({ leader: 2 });
  });

  it.each([
    ['no broker', [], 3],
    ['all but the last known leader', [1, 2], 3],
    ['all but a follower', [1, 3], 1],
  ])('if %s reported a log, the election waits until the others are overdue', (_name, reporting, leader) => {
    const partial = {
      ...failure,
      active: [1, 2, 3],
      ends: ends.filter(({ brokerId }) => reporting.some((id) => id === brokerId)),
    };
    expect(recovered(partial)).toBeUndefined();
    expect(recovered({ ...partial, isOverdue: true })).toMatchObject({ leader });
  });

  it('no leader is elected without logs and without a last known leader', () => {
    const state = { elr: [], lastKnownElr: [] };
    expect(recovered({ state, active: [1, 2, 3], ends: [], isOverdue: true })).toBeUndefined();
  });

  it('an unclean election does not pass over the replica that Kafka elects because its report is late', () => {
    const late = { state: { lastKnownElr: [3] }, uncleanAllowed: true, active: [1, 2], ends: [end(2, 6, 10)] };
    expect(recovered(late)).toMatchObject({ leader: 1 });
  });

  it('unclean.leader.election.enable=true elects the longest log of those that are back', () => {
    const allowed = { ...failure, uncleanAllowed: true };
    expect(recovered({ ...allowed, ends: ends.slice(0, 2) })).toMatchObject({
      leader: 2,
      leaderRecoveryState: 'RECOVERING',
    });
  });
});

it.each([
  ['when all replicas are online', {}, {}, [1, 2, 3]],
  ['not while a replica is down', {}, { isActive: (id: number) => id !== 3 }, []],
  ['not while a replica has another disk', {}, { hasDirectory: (id: number) => id !== 3 }, []],
  [
    'of the active replicas for an unclean election',
    {},
    { uncleanAllowed: true, isActive: (id: number) => id !== 3 },
    [1, 2],
  ],
  ['not without ELR', {}, { elrEnabled: false, uncleanAllowed: true }, []],
  ['not while the partition has a leader', { leader: 3, isr: [3] }, {}, []],
  ['not while an eligible replica is active', { elr: [2] }, {}, []],
  ['not while a member of the ISR is active', { isr: [2] }, {}, []],
])('logs are compared %s', (_name, state, rules, compared) => {
  expect(replicasToCompare(stateWith({ ...LEADERLESS, elr: [], ...state }), rulesWith(rules))).toEqual(compared);
});

it('an unclean election chooses the longest log if every replica has another disk', () => {
  const rules = rulesWith({ hasDirectory: () => false });
  expect(uncleanCandidate(stateWith(LEADERLESS), [end(1, 6, 80), end(2, 6, 81)], rules)).toBe(2);
});
