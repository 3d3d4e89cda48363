import { rulesWith, stateWith } from '../testing/partition-fixture';
import { neededForMachines } from './needed-for-machines';

describe('while the ISR is on one machine, a cancelled reassignment', () => {
  const state = stateWith({ replicas: [1, 2, 3, 4, 5], isr: [1, 2], addingReplicas: [4, 5] });

  it.each([
    ['needs the adding replicas on other machines', [1, 2], [], [4, 5]],
    ['does not need an adding replica on the machine of the ISR', [1, 2, 5], [], [4]],
    ['does not need an adding replica whose broker was unregistered', [1, 2], [4], [5]],
  ])('%s', (_name, sharing: readonly number[], unregistered: readonly number[], needed) => {
    const rules = rulesWith({
      machineOf: (id) => (sharing.includes(id) ? 'shared' : String(id)),
      isRegistered: (id) => !unregistered.includes(id),
    });
    expect(neededForMachines(state, state.addingReplicas, rules)).toEqual(needed);
  });
});
