import type { PartitionState } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import { rulesWith, stateWith } from '../testing/partition-fixture';
import { partitionAfter } from './partition-after';
import { recoverLeader, replicasToCompare, type ReplicaLogEnd } from './recover-leader';

/** What is there after a failure: replicas 1 to 3, of which 3 was the last to be in sync and is away. */
interface Failure {
  readonly ends: readonly ReplicaLogEnd[];
  readonly state?: Partial<PartitionState>;
  readonly syncsFirst?: boolean;
  readonly minInsyncReplicas?: number;
  readonly isPatienceOver?: boolean;
}

const LEADERLESS = { leader: NO_NODE, isr: [], elr: [3], lastKnownElr: [3, 1] };

const end = (brokerId: number, lastEpoch: number, endOffset: number, isWhole = false): ReplicaLogEnd => ({
  brokerId,
  lastEpoch,
  endOffset,
  isWhole,
});

function recovered({ ends, state = {}, syncsFirst = true, minInsyncReplicas = 2, isPatienceOver = false }: Failure) {
  const before = stateWith({ ...LEADERLESS, ...state });
  const isActive = (id: number) => ends.some(({ brokerId }) => brokerId === id);
  const rules = rulesWith({ minInsyncReplicas, syncsFirst, isActive });
  const found = recoverLeader({ topicId: 'topic', partitionId: 0, state: before }, ends, { rules, isPatienceOver });
  if (found === undefined) return undefined;
  const { leader, isr, elr, leaderRecoveryState } = partitionAfter(before, found.record);
  return { leader, isr, elr, leaderRecoveryState, isComplete: found.isComplete };
}

describe('a partition whose records are synced before they are acknowledged', () => {
  it.each([64, 65, 70])('is not led by a deposed leader of a later epoch, whose log ends at %i', (endOffset) => {
    expect(recovered({ ends: [end(1, 0, 66), end(2, 1, endOffset)] })).toMatchObject({ leader: 1, isComplete: true });
  });

  it('is led by the longest log that goes on from one that had every record', () => {
    const state = { lastKnownElr: [3, 1, 2] };
    expect(recovered({ ends: [end(1, 5, 100), end(2, 6, 80)], state })).toMatchObject({ leader: 2, isComplete: true });
    expect(recovered({ ends: [end(1, 6, 80), end(2, 6, 81)] })).toMatchObject({ leader: 2 });
    expect(recovered({ ends: [end(1, 6, 81), end(2, 6, 81)] })).toMatchObject({ leader: 1 });
  });

  it('stays clean, and whoever was eligible remains so', () => {
    expect(recovered({ ends: [end(1, 6, 80), end(2, 6, 81)] })).toEqual({
      leader: 2,
      isr: [2],
      elr: [3],
      leaderRecoveryState: 'RECOVERED',
      isComplete: true,
    });
  });

  it('waits until enough replicas are there to hold every acknowledged record', () => {
    expect(recovered({ ends: [end(2, 6, 81)] })).toBeUndefined();
    expect(recovered({ ends: [end(1, 6, 80), end(2, 6, 81)], minInsyncReplicas: 1 })).toBeUndefined();
    expect(recovered({ ends: [end(1, 6, 81)], minInsyncReplicas: 3 })).toMatchObject({ leader: 1 });
  });

  it('waits for a last leader that crashed with every record, beyond all patience while the others lost nothing', () => {
    const failure = { ends: [end(1, 5, 60, true), end(2, 6, 81)], state: { elr: [], lastKnownElr: [3] } };
    expect(recovered({ ...failure, isPatienceOver: true })).toBeUndefined();
  });

  it('does not count an empty log beside others, but a partition may be empty', () => {
    expect(recovered({ ends: [end(1, 6, 80), end(2, -1, 0)] })).toBeUndefined();
    expect(recovered({ ends: [end(1, -1, 0), end(2, -1, 0)] })).toMatchObject({ leader: 1, isComplete: true });
  });

  it('is left alone while somebody leads or could be elected', () => {
    const ends = [end(1, 6, 80), end(2, 6, 81)];
    expect(recovered({ ends, state: { leader: 1, isr: [1], elr: [] } })).toBeUndefined();
    expect(recovered({ ends, state: { elr: [1] } })).toBeUndefined();
  });
});

describe('a partition whose records are not', () => {
  const syncsFirst = false;
  const lost = [end(1, 6, 80), end(2, 6, 81)];

  it('waits for its last leader, though that may have lost records, and then is led by the best there is', () => {
    const failure = { ends: [end(1, 5, 60, true), end(2, 6, 81)], syncsFirst, state: { elr: [], lastKnownElr: [3] } };
    expect(recovered(failure)).toBeUndefined();
    expect(recovered({ ...failure, isPatienceOver: true })).toEqual({
      leader: 2,
      isr: [2],
      elr: [],
      leaderRecoveryState: 'RECOVERING',
      isComplete: false,
    });
  });

  it('waits for whoever is eligible, but not for ever when too many machines went down', () => {
    expect(recovered({ ends: lost, syncsFirst })).toBeUndefined();
    expect(recovered({ ends: lost, syncsFirst, isPatienceOver: true })).toMatchObject({ leader: 2, elr: [] });
    const oneLost = [end(1, 5, 60, true), end(2, 6, 81)];
    expect(recovered({ ends: oneLost, syncsFirst, isPatienceOver: true })).toBeUndefined();
  });
});

describe('logs are compared', () => {
  const rules = rulesWith({ isActive: (id) => id !== 3 });

  it.each([
    ['of those that are there', {}, rules, [1, 2]],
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

  it('only once enough of them have answered', () => {
    const partition = { topicId: 'topic', partitionId: 0, state: stateWith({ ...LEADERLESS, elr: [] }) };
    expect(recoverLeader(partition, [end(1, 7, 10)], { rules, isPatienceOver: true })).toBeUndefined();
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

  it('are the best there is where nobody is', () => {
    const found = recovered({ state: { elr: [], lastKnownElr: [] }, ends: [end(1, 7, 10), end(2, 7, 5)] });
    expect(found).toMatchObject({ leader: 1, leaderRecoveryState: 'RECOVERING' });
  });
});

it('nobody is waited for when the one that had every record is back with an empty log', () => {
  const found = recovered({ state: { elr: [], lastKnownElr: [2] }, ends: [end(1, 7, 10), end(2, -1, 0)] });
  expect(found).toMatchObject({ leader: 1, leaderRecoveryState: 'RECOVERING' });
});
