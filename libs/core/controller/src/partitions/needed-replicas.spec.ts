import { NO_NODE } from '@milena/model';
import { rulesWith, stateWith } from '../testing/partition-fixture';
import { neededReplicas } from './needed-replicas';

describe('the cancellation of a reassignment that adds broker 4', () => {
  const cancelled = { replicas: [1, 2, 3], addingReplicas: [], removingReplicas: [] };
  const unregistered = { isRegistered: (id: number) => id !== 4 };

  it.each([
    ['needs it for a min.insync.replicas of 3', { isr: [1, 2, 4] }, { minInsyncReplicas: 3 }, [4]],
    ['does not need it once it is unregistered', { isr: [1], elr: [4] }, unregistered, []],
    ['needs it for an offline partition even then', { leader: NO_NODE, isr: [], elr: [4] }, unregistered, [4]],
  ])('%s', (_name, changes, rules, needed) => {
    const state = stateWith({ replicas: [1, 2, 3, 4], addingReplicas: [4], ...changes });
    expect(neededReplicas(state, cancelled, rulesWith(rules))).toEqual(needed);
  });
});
