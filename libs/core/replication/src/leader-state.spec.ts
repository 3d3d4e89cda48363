import { offset } from '@milena/model';
import { LeaderState, type LeaderOptions } from './leader-state';

function leader(overrides: Partial<LeaderOptions> = {}): LeaderState {
  return new LeaderState({
    localId: 1,
    leaderEpoch: 5,
    partitionEpoch: 7,
    replicas: [1, 2, 3],
    addingReplicas: [],
    isr: [1, 2, 3],
    epochStartOffset: offset(100),
    highWatermark: offset(90),
    minInsyncReplicas: 1,
    lagTimeMaxMs: 30_000,
    isEligible: () => true,
    machineOf: String,
    nowMs: 0,
    ...overrides,
  });
}

/** Wraps a leader with a log end offset and a clock, so that a test reads as a list of events. */
function fixture(overrides: Partial<LeaderOptions> = {}) {
  const state = leader(overrides);
  let end = state.epochStartOffset;
  let nowMs = 0;
  state.localEndMoved(end);
  return {
    state,
    append(count: number) {
      end = offset(end + count);
      state.localEndMoved(end);
      return state.advanceHighWatermark(end, nowMs);
    },
    fetch(replicaId: number, fetchOffset: number, brokerEpoch = 50) {
      const counted = state.followerFetched({ replicaId, brokerEpoch, fetchOffset: offset(fetchOffset), nowMs }, end);
      state.advanceHighWatermark(end, nowMs);
      return counted;
    },
    mayThrottle: (replicaId: number) => state.mayThrottle(replicaId, end, nowMs),
    shrink: () => state.proposeShrink(end, nowMs),
    wait(ms: number) {
      nowMs += ms;
    },
    decide(isr: readonly number[]) {
      state.update(
        { leaderEpoch: 5, isr, partitionEpoch: state.partitionEpoch + 1, replicas: state.replicas, addingReplicas: [] },
        nowMs,
      );
      return state.advanceHighWatermark(end, nowMs);
    },
  };
}

describe('high watermark', () => {
  test('does not advance until every ISR member has fetched in this epoch', () => {
    const { state, fetch } = fixture();
    fetch(2, 100);
    expect(state.highWatermark).toBe(90);
    fetch(3, 95);
    expect(state.highWatermark).toBe(95);
    fetch(3, 100);
    expect(state.highWatermark).toBe(100);
  });

  test('a leader that is alone in the ISR commits what it appends', () => {
    const { state, append } = fixture({ isr: [1], replicas: [1] });
    append(10);
    expect(state.highWatermark).toBe(110);
  });

  test('waits for a follower that has left the ISR with a stalled disk only once that has caught up', () => {
    const { state, append, fetch, decide } = fixture();
    fetch(3, 100);
    append(10);
    state.follower(3)?.stalled();
    decide([1, 2]);
    // Its disk is full, so it fetches from the same offset again and again.
    fetch(3, 100);
    fetch(3, 100);
    fetch(2, 110);
    expect(state.highWatermark).toBe(110);
    append(10);
    fetch(3, 110);
    fetch(2, 120);
    expect(state.highWatermark).toBe(110);
  });

  test("does not decrease when a follower's offset does", () => {
    const { state, fetch } = fixture();
    fetch(2, 100);
    fetch(3, 100);
    fetch(3, 40);
    expect(state.highWatermark).toBe(100);
  });

  test('waits for a follower whose expansion is proposed but not decided', () => {
    const { state, fetch, append } = fixture({ isr: [1, 2] });
    fetch(2, 100);
    fetch(3, 100);
    expect(state.proposeExpansion(3)).toBeDefined();
    append(5);
    fetch(2, 105);
    expect(state.highWatermark).toBe(100);
    fetch(3, 105);
    expect(state.highWatermark).toBe(105);
  });

  test('waits for a member whose removal is proposed but not decided', () => {
    const { state, fetch, append, shrink, wait, decide } = fixture({ isr: [1, 2] });
    fetch(2, 100);
    append(5);
    wait(30_001);
    expect(shrink()?.newIsr.map(({ brokerId }) => brokerId)).toEqual([1]);
    append(5);
    expect(state.highWatermark).toBe(100);
    decide([1]);
    expect(state.highWatermark).toBe(110);
  });

  test('waits for a caught-up follower that is about to join, but not for one that may not join', () => {
    const eligible = new Set([3]);
    const { state, fetch, append } = fixture({ isr: [1], isEligible: (id) => eligible.has(id) });
    fetch(3, 100);
    append(5);
    expect(state.highWatermark).toBe(100);
    eligible.clear();
    append(1);
    expect(state.highWatermark).toBe(106);
  });

  test('does not advance while the ISR is smaller than min.insync.replicas', () => {
    const { state, fetch, append, decide } = fixture({ isr: [1, 2], minInsyncReplicas: 2 });
    fetch(2, 100);
    append(5);
    fetch(2, 105);
    decide([1]);
    append(5);
    expect(state.hasMinIsr).toBe(false);
    expect(state.minIsrMessage).toBe('The ISR size of 1 is below min.insync.replicas (2).');
    expect(state.highWatermark).toBe(105);
    decide([1, 2]);
    fetch(2, 110);
    expect(state.highWatermark).toBe(110);
  });

  test('does not advance while the ISR is on one machine and the replicas are on two', () => {
    const machineOf = (id: number) => (id === 3 ? 'b' : 'a');
    const { state, fetch, append, decide } = fixture({ minInsyncReplicas: 2, machineOf });
    decide([1, 2]);
    append(5);
    fetch(2, 105);
    expect([state.hasMinIsr, state.highWatermark]).toEqual([false, 90]);
    expect(state.minIsrMessage).toBe('The ISR [1,2] is on fewer machines than min.insync.replicas (2).');
    decide([1, 3]);
    fetch(3, 105);
    expect([state.hasMinIsr, state.highWatermark]).toEqual([true, 105]);
  });

  test('min.insync.replicas is capped at the number of replicas', () => {
    const { state, append } = fixture({ isr: [1], replicas: [1], minInsyncReplicas: 2 });
    append(1);
    expect(state.highWatermark).toBe(101);
  });
});

describe('expansion', () => {
  test('needs the start of the leader epoch, not only the high watermark', () => {
    const { state, fetch } = fixture({ isr: [1] });
    fetch(3, 95);
    expect(state.proposeExpansion(3)).toBeUndefined();
    fetch(3, 100);
    expect(state.proposeExpansion(3)).toMatchObject({
      kind: 'expand',
      newIsr: [
        { brokerId: 1, brokerEpoch: -1 },
        { brokerId: 3, brokerEpoch: 50 },
      ],
    });
  });

  test('needs the high watermark, however small the time lag', () => {
    const { state, fetch, append } = fixture({ isr: [1], isEligible: () => false });
    fetch(3, 100);
    append(10);
    expect(state.proposeExpansion(3)).toBeUndefined();
  });

  test('is not proposed for an ineligible broker, a member or a non-replica, or while another proposal is pending', () => {
    const { state, fetch } = fixture({ isr: [1], isEligible: (id, epoch) => id !== 2 && epoch === 50 });
    fetch(2, 100);
    fetch(3, 100, 49);
    expect([1, 2, 3, 4].map((id) => state.proposeExpansion(id))).toEqual([undefined, undefined, undefined, undefined]);
    fetch(3, 100);
    expect(state.proposeExpansion(3)).toBeDefined();
    expect(state.proposeExpansion(3)).toBeUndefined();
  });

  test('a fetch with a stale broker epoch is ignored', () => {
    const { state, fetch } = fixture({ isEligible: (_, brokerEpoch) => brokerEpoch === 51 });
    fetch(2, 100, 51);
    expect(fetch(2, 60, 50)).toBe(false);
    expect(state.follower(2)?.logEndOffset).toBe(100);
  });

  test('fetches from a fenced follower are recorded', () => {
    const { state, fetch } = fixture({ isEligible: () => false });
    fetch(2, 60);
    expect(fetch(2, 100)).toBe(true);
    expect(state.follower(2)?.logEndOffset).toBe(100);
  });

  test('a follower that has changed its mode rejoins with a lower broker epoch', () => {
    const { state, fetch } = fixture({ isr: [1], isEligible: (_, brokerEpoch) => brokerEpoch === 50 });
    fetch(2, 60, 2 ** 32);
    fetch(2, 100, 50);
    expect(state.proposeExpansion(2)).toBeDefined();
  });
});

describe('shrink', () => {
  test('a follower at the log end of an idle leader stays, however long ago it fetched', () => {
    const { fetch, shrink, wait } = fixture({ isr: [1, 2] });
    fetch(2, 100);
    wait(1_000_000);
    expect(shrink()).toBeUndefined();
  });

  test('a follower that keeps up with a busy leader stays, even if it never reaches the log end', () => {
    const { fetch, shrink, wait, append } = fixture({ isr: [1, 2] });
    fetch(2, 100);
    for (let round = 0; round < 5; round++) {
      append(10);
      wait(20_000);
      fetch(2, 100 + 10 * round);
    }
    expect(shrink()).toBeUndefined();
  });

  test('a follower that falls behind is dropped after the allowed time, not before', () => {
    const { fetch, shrink, wait, append } = fixture({ isr: [1, 2] });
    fetch(2, 100);
    append(10);
    wait(30_000);
    fetch(2, 105);
    expect(shrink()).toBeUndefined();
    wait(1);
    expect(shrink()?.newIsr).toEqual([{ brokerId: 1, brokerEpoch: -1 }]);
  });

  test('a member that never fetched is dropped after the allowed time', () => {
    const { shrink, wait } = fixture({ isr: [1, 2] });
    wait(30_001);
    expect(shrink()?.kind).toBe('shrink');
  });
});

describe('a stalled follower', () => {
  const twoMachines = (id: number) => (id === 3 ? 'b' : 'a');

  test.each<[string, Partial<LeaderOptions>, number[] | undefined]>([
    ['leaves the ISR at once if two copies remain', {}, [1, 2]],
    ['stays if acks=all would rely on one copy', { isr: [1, 3] }, undefined],
    ['stays if acks=all would rely on one machine', { machineOf: twoMachines }, undefined],
    ['leaves if min.insync.replicas rejects writes to the only copy', { isr: [1, 3], minInsyncReplicas: 2 }, [1]],
    ['outside the ISR causes no proposal', { isr: [1, 2] }, undefined],
  ])('%s', (_name, options, newIsr) => {
    const state = leader(options);
    state.follower(3)?.stalled();
    expect(state.proposeShrinkOfStalled()?.newIsr.map(({ brokerId }) => brokerId)).toEqual(newIsr);
    expect(state.isResignationPending).toBe(false);
  });
});

describe('resignation', () => {
  test.each<[string, number[], number[], number[] | undefined]>([
    ['is proposed if all followers have the records', [100, 100], [], [1, 2, 3]],
    ['is not proposed while a follower that could be elected lacks a record', [100, 99], [], undefined],
    ['is not proposed while a follower has not fetched', [100], [], undefined],
    ['removes a stalled follower from the ISR, and does not wait for it', [100, 99], [3], [1, 2]],
    ['is not proposed if all followers are stalled', [100, 100], [2, 3], undefined],
  ])('%s', (_name, fetchOffsets, stalled, newIsr) => {
    const { state, fetch } = fixture();
    for (const [index, fetchOffset] of fetchOffsets.entries()) fetch(index + 2, fetchOffset);
    for (const id of stalled) state.follower(id)?.stalled();
    expect(state.proposeResignation(offset(100))?.newIsr.map(({ brokerId }) => brokerId)).toEqual(newIsr);
  });

  test('is pending until the controller has certainly rejected it', () => {
    const { state, fetch } = fixture({ isr: [1, 2] });
    fetch(2, 100);
    const proposal = state.proposeResignation(offset(100))!;
    state.proposalFailed(proposal, 'REQUEST_TIMED_OUT');
    expect(state.isResignationPending).toBe(true);
    state.proposalFailed(proposal, 'INELIGIBLE_REPLICA');
    expect(state.isResignationPending).toBe(false);
  });
});

test.each([
  ['an older partition epoch', { leaderEpoch: 5, partitionEpoch: 6 }],
  ['another leader epoch', { leaderEpoch: 4, partitionEpoch: 7 }],
])('a reassignment in an update of %s is ignored', (_name, epochs) => {
  const state = leader();
  const isApplied = state.update({ ...epochs, isr: [1, 2, 3], replicas: [1, 2, 3, 4], addingReplicas: [4] }, 0);
  expect([isApplied, state.replicas]).toEqual([false, [1, 2, 3]]);
});

test('a reassignment within the epoch drops removed replicas and tracks added ones', () => {
  const { state, fetch } = fixture({ replicas: [1, 2] });
  state.update({ leaderEpoch: 5, isr: [1], partitionEpoch: 8, replicas: [1, 4], addingReplicas: [] }, 0);
  expect(fetch(2, 100)).toBe(false);
  expect(fetch(4, 100)).toBe(true);
});

describe('return values of LeaderState', () => {
  test('report a high watermark change only when it moved', () => {
    const { append } = fixture({ isr: [1] });
    expect([append(1), append(0)]).toEqual([true, false]);
  });

  test('report no advance below min.insync.replicas, even with no follower to wait for', () => {
    const { state, append } = fixture({ isr: [1], minInsyncReplicas: 2 });
    expect([append(1), state.highWatermark]).toEqual([false, 90]);
  });

  test('count the machine of an added replica although the AlterPartition response came before the metadata', () => {
    const machineOf = (id: number): string => (id === 3 ? 'b' : 'a');
    const { state, fetch } = fixture({ isr: [1, 2], addingReplicas: [3], minInsyncReplicas: 2, machineOf });
    fetch(3, 100);
    const expansion = state.proposeExpansion(3)!;
    const completed = { leaderEpoch: 5, isr: [1, 2, 3], partitionEpoch: 8 };
    state.proposalAccepted(expansion, completed);
    state.update({ ...completed, replicas: [1, 2, 3], addingReplicas: [] }, 0);
    state.proposalAccepted(expansion, { leaderEpoch: 5, isr: [1, 2], partitionEpoch: 9 });
    expect(state.hasMinIsr).toBe(false);
  });

  test('report a partition update as new only once', () => {
    const state = leader();
    const update = { leaderEpoch: 5, isr: [1, 2], partitionEpoch: 8, replicas: [1, 2, 3], addingReplicas: [] };
    expect([state.update(update, 0), state.update(update, 0)]).toEqual([true, false]);
  });
});

describe('no ISR change is proposed', () => {
  test('for a follower that is a member already', () => {
    const { state, fetch } = fixture();
    fetch(2, 100);
    expect(state.proposeExpansion(2)).toBeUndefined();
  });

  test('for a follower at the high watermark that lacks what former leaders may have acknowledged', () => {
    const { state, fetch } = fixture({ isr: [1, 2] });
    fetch(3, 99);
    expect([state.highWatermark, state.proposeExpansion(3)]).toEqual([90, undefined]);
  });

  test('to remove a member before the lag time has passed, which lagging fetches do not extend', () => {
    const { fetch, wait, shrink } = fixture({ isr: [1, 2] });
    wait(30_000);
    fetch(2, 91);
    fetch(2, 92);
    expect(shrink()).toBeUndefined();
    wait(1);
    expect(shrink()?.newIsr).toMatchObject([{ brokerId: 1 }]);
  });
});

describe('a replication throttle', () => {
  test.each([
    ['delays a follower outside the ISR that lacks committed records', 3, 89, true],
    ['does not delay a follower that has all committed records', 3, 90, false],
    ['does not delay an ISR member, for which producers wait', 2, 89, false],
    ['does not apply to a broker that is not a replica', 4, 89, false],
  ])('%s', (_name, replicaId, fetchOffset, isDelayed) => {
    const { fetch, mayThrottle } = fixture({ isr: [1, 2] });
    fetch(replicaId, fetchOffset);
    expect(mayThrottle(replicaId)).toBe(isDelayed);
  });
});

test('a follower can serve reads from its log start offset to its log end offset (KIP-392)', () => {
  const state = leader();
  const fetch = { replicaId: 2, brokerEpoch: 50, logStartOffset: offset(40), fetchOffset: offset(95), nowMs: 0 };
  state.followerFetched(fetch, offset(100));
  expect([39, 40, 95, 96].filter((each) => state.follower(2)?.canServe(offset(each)))).toEqual([40, 95]);
});

test('tombstones are retained from the lowest clean offset of all replicas, including those outside the ISR', () => {
  const state = leader({ isr: [1, 2] });
  const fetch = { brokerEpoch: 50, fetchOffset: offset(95), nowMs: 0 };
  state.followerFetched({ ...fetch, replicaId: 2, cleanOffset: offset(70) }, offset(100));
  // Broker 3 has not fetched yet, so it may still have every record that a tombstone deletes.
  expect(state.minCleanOffset(offset(80))).toBe(0);
  state.followerFetched({ ...fetch, replicaId: 3, cleanOffset: offset(40) }, offset(100));
  expect([state.minCleanOffset(offset(80)), state.minCleanOffset(offset(30))]).toEqual([40, 30]);
});
