import { partitionAfter, type PartitionState } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import { rulesWith, stateWith } from '../testing/partition-fixture';
import type { ReplicaLogEnd } from './most-complete-log';
import { recoverLeader, replicasToCompare } from './recover-leader';

/** The state after a failure: replicas 1 to 3, of which 3 was the last ISR member and is down. */
interface Failure {
  readonly ends: readonly ReplicaLogEnd[];
  readonly state?: Partial<PartitionState>;
  readonly syncsFirst?: boolean;
  readonly uncleanAllowed?: boolean;
  readonly minInsyncReplicas?: number;
}

const LEADERLESS = { leader: NO_NODE, isr: [], elr: [3], lastKnownElr: [3, 1] };

const end = (brokerId: number, lastEpoch: number, endOffset: number): ReplicaLogEnd => ({
  brokerId,
  lastEpoch,
  endOffset,
  epochStarts: [],
});

function recovered({ ends, state = {}, syncsFirst = true, uncleanAllowed = false, minInsyncReplicas = 2 }: Failure) {
  const before = stateWith({ ...LEADERLESS, ...state });
  const isActive = (id: number) => ends.some(({ brokerId }) => brokerId === id);
  const rules = rulesWith({ minInsyncReplicas, syncsFirst, uncleanAllowed, isActive });
  const found = recoverLeader({ topicId: 'topic', partitionId: 0, state: before }, ends, rules);
  if (found === undefined) return undefined;
  const { leader, isr, elr, leaderRecoveryState } = partitionAfter(before, found);
  return { leader, isr, elr, leaderRecoveryState };
}

describe('a partition whose records are synced before they are acknowledged', () => {
  it.each([64, 65, 70])('is not led by a deposed leader of a later epoch, whose log ends at %i', (endOffset) => {
    expect(recovered({ ends: [end(1, 0, 66), end(2, 1, endOffset)] })).toMatchObject({ leader: 1 });
  });

  it('is led by the longest log that extends a log known to have had every record', () => {
    const state = { lastKnownElr: [3, 1, 2] };
    expect(recovered({ ends: [end(1, 5, 100), end(2, 6, 80)], state })).toMatchObject({ leader: 2 });
    expect(recovered({ ends: [end(1, 6, 80), end(2, 6, 81)] })).toMatchObject({ leader: 2 });
    expect(recovered({ ends: [end(1, 6, 81), end(2, 6, 81)] })).toMatchObject({ leader: 1 });
  });

  it('gets a clean election, and eligible replicas stay eligible', () => {
    expect(recovered({ ends: [end(1, 6, 80), end(2, 6, 81)] })).toEqual({
      leader: 2,
      isr: [2],
      elr: [3],
      leaderRecoveryState: 'RECOVERED',
    });
  });

  it('waits until enough replicas are back to cover every acknowledged record', () => {
    expect(recovered({ ends: [end(2, 6, 81)] })).toBeUndefined();
    expect(recovered({ ends: [end(1, 6, 80), end(2, 6, 81)], minInsyncReplicas: 1 })).toBeUndefined();
    expect(recovered({ ends: [end(1, 6, 81)], minInsyncReplicas: 3 })).toMatchObject({ leader: 1 });
  });

  it('waits for a last leader that crashed with every record', () => {
    const failure = { ends: [end(1, 5, 60), end(2, 6, 81)], state: { elr: [], lastKnownElr: [3] } };
    expect(recovered(failure)).toBeUndefined();
  });

  it('ignores an empty log next to non-empty ones, but allows an empty partition', () => {
    expect(recovered({ ends: [end(1, 6, 80), end(2, -1, 0)] })).toBeUndefined();
    expect(recovered({ ends: [end(1, -1, 0), end(2, -1, 0)] })).toMatchObject({ leader: 1 });
  });

  it('is unchanged while it has a leader or an electable replica', () => {
    const ends = [end(1, 6, 80), end(2, 6, 81)];
    expect(recovered({ ends, state: { leader: 1, isr: [1], elr: [] } })).toBeUndefined();
    expect(recovered({ ends, state: { elr: [1] } })).toBeUndefined();
  });
});

it.each([
  ['an eligible replica is down', {}],
  ['the last known leader is down', { elr: [], lastKnownElr: [3] }],
  ['no replica is known to be complete', { elr: [], lastKnownElr: [] }],
])('no leader is elected without flush.messages=1 when %s', (_name, state) => {
  expect(recovered({ ends: [end(1, 6, 80), end(2, 6, 81)], syncsFirst: false, state })).toBeUndefined();
});

describe('after an unclean shutdown of every replica, without flush.messages=1', () => {
  const failure = { syncsFirst: false, state: { elr: [], lastKnownElr: [3, 1] } };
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

  it('no leader is elected when the logs do not show which of them is the most complete', () => {
    expect(recovered({ ...failure, ends: [end(1, 6, 80), end(2, 7, 81), end(3, 6, 40)] })).toBeUndefined();
  });

  it('unclean.leader.election.enable=true elects the longest log of those that are back', () => {
    const allowed = { ...failure, uncleanAllowed: true };
    expect(recovered({ ...allowed, ends: ends.slice(0, 2) })).toMatchObject({
      leader: 2,
      leaderRecoveryState: 'RECOVERING',
    });
  });
});

describe('logs are compared', () => {
  const rules = rulesWith({ syncsFirst: true, isActive: (id) => id !== 3 });

  it.each([
    ['of those that are there', {}, rules, [1, 2]],
    ['not without flush.messages=1', {}, { ...rules, syncsFirst: false }, []],
    ['not without ELR', {}, { ...rules, elrEnabled: false, uncleanAllowed: true }, []],
    ['not while somebody leads', { leader: 3, isr: [3] }, rules, []],
    ['not while one in sync is there', { isr: [2] }, rules, []],
    [
      'not of so few that they prove nothing, as when one has another disk',
      {},
      { ...rules, hasDirectory: (id: number) => id === 1 },
      [],
    ],
  ])('%s', (_name, state, given, compared) => {
    expect(replicasToCompare(stateWith({ ...LEADERLESS, ...state }), given)).toEqual(compared);
  });

  it('only once enough replicas have responded', () => {
    const partition = { topicId: 'topic', partitionId: 0, state: stateWith({ ...LEADERLESS, elr: [] }) };
    expect(recoverLeader(partition, [end(1, 7, 10)], rules)).toBeUndefined();
  });
});

describe('logs of which none is known to have had every record', () => {
  it.each([
    ['a move was cancelled whose new replica had acknowledged', { replicas: [1, 3] }, [end(1, 7, 10)]],
    ['both are being added, and have a part', { addingReplicas: [1, 2] }, [end(1, 7, 10), end(2, 7, 5)]],
    ['both are being added, and have nothing', { addingReplicas: [1, 2] }, [end(1, -1, 0), end(2, -1, 0)]],
    ['the one that has them crashed too', { elr: [] }, [end(1, 7, 10), end(2, 7, 5)]],
  ])('prove nothing, however many: %s', (_name, state, ends) => {
    expect(recovered({ state: { ...state, lastKnownElr: [3] }, ends })).toBeUndefined();
  });

  it('elect no leader even when no broker is left to wait for', () => {
    expect(recovered({ state: { elr: [], lastKnownElr: [] }, ends: [end(1, 7, 10), end(2, 7, 5)] })).toBeUndefined();
  });
});

it('no leader is elected when the replica that had every record is back with an empty log', () => {
  expect(recovered({ state: { elr: [], lastKnownElr: [2] }, ends: [end(1, 7, 10), end(2, -1, 0)] })).toBeUndefined();
});
