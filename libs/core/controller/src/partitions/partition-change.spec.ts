import { partitionAfter, type PartitionState } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import { rulesWith, stateWith } from '../testing/partition-fixture';
import { partitionChange, type PartitionChangeInput } from './partition-change';
import type { PartitionRules } from './partition-rules';
import { settlePartition } from './settle-partition';

const PLACE = { topicId: 'topic', partitionId: 0 };
const LEADERLESS = { leader: NO_NODE, isr: [] };
const only =
  (...ids: number[]) =>
  (id: number) =>
    ids.includes(id);

function changed(
  state: Partial<PartitionState>,
  rules: Partial<PartitionRules>,
  more: Partial<PartitionChangeInput> = {},
) {
  const before = stateWith(state);
  return partitionAfter(before, partitionChange({ ...PLACE, before, rules: rulesWith(rules), ...more }));
}

function settled(changes: Partial<PartitionState>, rules: Partial<PartitionRules>) {
  const state = stateWith(changes);
  return partitionAfter(state, settlePartition({ ...PLACE, state }, rulesWith(rules)));
}

describe('the last known leader', () => {
  it('is not elected while a replica with all committed records may return', () => {
    expect(changed({ ...LEADERLESS, elr: [2], lastKnownElr: [1] }, { isActive: only(1) }).leader).toBe(NO_NODE);
  });

  it('is ignored once ELR is disabled', () => {
    const after = changed({ ...LEADERLESS, lastKnownElr: [1] }, { elrEnabled: false });
    expect(after).toMatchObject({ leader: NO_NODE, lastKnownElr: [] });
  });

  it.each([
    ['the leader, when all go at once', { leader: 2 }, [2]],
    ['the last in sync, of a partition that lost its leader before ELR', { leader: NO_NODE, isr: [3] }, [3]],
    ['none of several', { leader: NO_NODE, isr: [2, 3] }, []],
    ['who it was', { leader: NO_NODE, isr: [3], lastKnownElr: [2] }, [2]],
  ])('is %s', (_name, state, known) => {
    expect(settled(state, { isActive: only() }).lastKnownElr).toEqual(known);
  });

  it('is not recorded while the ISR is not empty', () => {
    expect(changed({}, { isActive: only() })).toMatchObject({ leader: NO_NODE, lastKnownElr: [] });
  });
});

describe('an election', () => {
  it('of the preferred leader is never unclean', () => {
    expect(changed(LEADERLESS, { uncleanAllowed: true }, { election: 'PREFERRED' }).leader).toBe(NO_NODE);
  });

  it.each([
    ['a replica on another machine', (id: number) => (id === 3 ? 'b' : 'a'), 3],
    ['the next replica if all share its machine', () => 'a', 2],
  ])('replaces a leader in maintenance mode with %s', (_name, machineOf, leader) => {
    expect(settled({}, { isInMaintenance: only(1), machineOf }).leader).toBe(leader);
  });

  it('keeps the leader if all in-sync replicas are in maintenance mode', () => {
    expect(settled({ leader: 2 }, { isInMaintenance: () => true }).leader).toBe(2);
  });

  it('clears the ELR if the new leader alone meets min.insync.replicas', () => {
    expect(changed({ ...LEADERLESS, elr: [2, 3] }, { minInsyncReplicas: 1 })).toMatchObject({ isr: [2], elr: [] });
  });

  it.each([
    ['waits for a comparison of logs', { uncleanAllowed: true }, {}, NO_NODE],
    ['takes the first active replica without ELR', { uncleanAllowed: true, elrEnabled: false }, {}, 1],
    ['takes the most complete log', {}, { election: 'UNCLEAN', uncleanLeader: 3 }, 3],
  ] as const)('that is unclean %s', (_name, rules, more, leader) => {
    expect(changed(LEADERLESS, rules, more).leader).toBe(leader);
  });

  it('of the only replica after an unclean shutdown requires ELR to be enabled', () => {
    const single = { ...LEADERLESS, replicas: [1], directories: ['d1'] };
    expect([true, false].map((elrEnabled) => changed(single, { elrEnabled }).leader)).toEqual([1, NO_NODE]);
  });

  it('that is unclean keeps the log directory of the leader', () => {
    const after = changed(LEADERLESS, { uncleanAllowed: true, isActive: only(1) });
    expect(after).toMatchObject({ leader: 1, directories: ['d1', 'd2', 'd3'] });
  });
});

describe('directories', () => {
  it('follow their replicas in a reassignment; a new replica gets the default', () => {
    const target = { replicas: [4, 2, 1], isr: [1, 2] };
    expect(changed({}, {}, { target }).directories).toEqual(['default', 'd2', 'd1']);
  });

  it('of an unregistered broker do not count as lost, so it stays eligible', () => {
    const rules = { isRegistered: only(1), isActive: only(1), hasDirectory: only(1) };
    expect(settled({ isr: [1, 2] }, rules)).toMatchObject({ isr: [1], elr: [2] });
  });

  it('that are lost remove their replica from an ISR without active members, even without ELR', () => {
    const rules = { elrEnabled: false, isActive: only(), hasDirectory: only(2) };
    expect(settled({ isr: [1, 2] }, rules)).toMatchObject({ leader: NO_NODE, isr: [2] });
  });
});

it('an ELR member that may have lost records leaves the ELR while the leader stays', () => {
  const state = stateWith({ isr: [1], elr: [2, 3] });
  expect(settlePartition({ ...PLACE, state }, rulesWith({ minInsyncReplicas: 3 }), 2)?.elr).toEqual([3]);
});

it('a reassignment completes if a former controller has written only the ISR that completes it', () => {
  const halfWritten = { addingReplicas: [3], removingReplicas: [2] };
  expect(settled(halfWritten, {})).toMatchObject({
    replicas: [1, 3],
    isr: [1, 3],
    addingReplicas: [],
    removingReplicas: [],
  });
});

describe('a replica that crashed while it was eligible', () => {
  const underMinIsr = { minInsyncReplicas: 3 };

  it('is listed in the last known ELR, after the last leader', () => {
    const state = { isr: [1], elr: [2] };
    const lossyReplicas = [2, 3];
    expect(changed(state, underMinIsr, { lossyReplicas })).toMatchObject({ elr: [], lastKnownElr: [2] });
    expect(
      settled({ isr: [3], leader: 3, lastKnownElr: [2] }, { ...underMinIsr, isActive: only() }).lastKnownElr,
    ).toEqual([3, 2]);
  });

  it('is listed also if its disk is offline, because the disk may come back', () => {
    expect(settled({ isr: [1, 2] }, { ...underMinIsr, hasDirectory: only(1, 3) }).lastKnownElr).toEqual([2]);
  });

  it('is not elected without comparing logs, and leaves the last known ELR after an unclean election', () => {
    const state = { ...LEADERLESS, lastKnownElr: [3, 2] };
    expect(changed(state, underMinIsr)).toMatchObject({ leader: -1, lastKnownElr: [3, 2] });
    expect(changed(state, { ...underMinIsr, uncleanAllowed: true, isActive: only(1) })).toMatchObject({
      leader: 1,
      lastKnownElr: [],
    });
  });

  it.each([
    ['records are acknowledged without it', { minInsyncReplicas: 2 }, { isr: [1, 3] }],
    ['it is in sync', {}, { isr: [1, 2] }],
    ['it is no replica', {}, { replicas: [1, 3] }],
  ])('leaves the last known ELR when %s', (_name, rules, target) => {
    expect(changed({ isr: [1], lastKnownElr: [2] }, { ...underMinIsr, ...rules }, { target }).lastKnownElr).toEqual([]);
  });
});
