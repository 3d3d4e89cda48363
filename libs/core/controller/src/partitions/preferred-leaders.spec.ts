import { emptyImage, type PartitionState } from '@milena/metadata';
import { modeRecord } from '../balancing/mode-record';
import { clusterWith, rulesWith } from '../testing/partition-fixture';
import { Scenario } from '../testing/scenario';
import { partitionRules } from './partition-rules';
import { PreferredLeaders } from './preferred-leaders';

/** Ten partitions that prefer broker 1, of which `misplaced` are led by broker 2 although broker 1 is in sync again. */
function unbalanced(misplaced: number): Scenario {
  const scenario = new Scenario();
  scenario.start(1);
  scenario.start(2);
  const assignments = (count: number) =>
    Array.from({ length: count }, (_, partition) => ({ partition, brokerIds: [1, 2] }));
  scenario.createTopics([{ name: 'moved', assignments: assignments(misplaced) }]);
  scenario.fence(1);
  scenario.heartbeat(1);
  for (let index = 0; index < misplaced; index++) scenario.proposeIsr('moved', index, [1, 2]);
  scenario.createTopics([{ name: 'kept', assignments: assignments(10 - misplaced) }]);
  return scenario;
}

function run(scenario: Scenario, percentage: number, limits = { recordsMax: 2, partitionsMax: 3 }): readonly number[] {
  const leaders = new PreferredLeaders(scenario.image, percentage);
  const batches: number[] = [];
  while (!leaders.isDone) {
    const records = leaders.step(scenario.image, {
      rulesOf: partitionRules(scenario.image, scenario.defaults),
      limits,
    });
    if (records.length > 0) batches.push(records.length);
    scenario.append(records);
  }
  return batches;
}

function leadersOf(scenario: Scenario): ReadonlySet<number> {
  return new Set([...scenario.image.topics()].flatMap((topic) => [...topic.partitions()].map(({ leader }) => leader)));
}

describe('preferred leaders', () => {
  it('regain their leaderships, a few partitions per step', () => {
    const scenario = unbalanced(5);
    expect(leadersOf(scenario)).toEqual(new Set([1, 2]));
    expect(run(scenario, 10)).toEqual([2, 2, 1]);
    expect(leadersOf(scenario)).toEqual(new Set([1]));
  });

  it('are not elected while the imbalance is within the percentage', () => {
    expect(run(unbalanced(2), 20)).toEqual([]);
    expect(run(unbalanced(3), 20)).not.toEqual([]);
  });

  it('are not elected while they are being decommissioned', () => {
    const scenario = unbalanced(5);
    scenario.append([modeRecord(1, 'DECOMMISSIONING')]);
    expect(run(scenario, 10)).toEqual([]);
  });

  it('are not elected while they are fenced', () => {
    const scenario = unbalanced(5);
    scenario.fence(1);
    expect(run(scenario, 10)).toEqual([]);
  });
});

describe('with an allowed leader imbalance of 50 percent', () => {
  /** The partitions for which each step elects a leader. A step examines two partitions. */
  function steps(partitions: readonly Partial<PartitionState>[], rules = rulesWith(), skipped = new Set<number>()) {
    const { image } = clusterWith(partitions).scenario;
    const leaders = new PreferredLeaders(image, 50, skipped);
    const context = { rulesOf: () => rules, limits: { partitionsMax: 2, recordsMax: 9 } };
    const elected: number[][] = [];
    while (!leaders.isDone) elected.push(leaders.step(image, context).map(({ partitionId }) => partitionId));
    return elected;
  }

  it('only a broker above the limit regains leaderships, in steps of bounded size', () => {
    const ofThird = { replicas: [3, 2, 1] };
    expect(steps([{ ...ofThird, leader: 3 }, ofThird, { leader: 2 }])).toEqual([[], [], [], [2]]);
  });

  it('partitions that a broker cannot lead do not count, and a balanced cluster is scanned once', () => {
    expect(steps([{ leader: 2 }, { leader: 2, isr: [2] }])).toEqual([[], []]);
    expect(steps([{ leader: 2 }], rulesWith({ isActive: (id) => id !== 1 }))).toEqual([[]]);
    expect(steps([{ leader: 2 }], rulesWith({ isInMaintenance: (id) => id === 1 }))).toEqual([[]]);
  });

  it('a preferred leader whose log directory is offline is skipped', () => {
    expect(steps([{ leader: 2 }], rulesWith({ hasDirectory: (id) => id !== 1 }))).toEqual([[], []]);
  });

  it('a skipped broker regains no leadership, and the others do', () => {
    expect(steps([{ leader: 2 }, { replicas: [3, 2, 1] }], rulesWith(), new Set([1])).flat()).toEqual([1]);
  });

  it('a topic that is deleted during the pass is skipped', () => {
    const leaders = new PreferredLeaders(clusterWith([{ leader: 2 }]).scenario.image, 50);
    expect([leaders.step(emptyImage, { rulesOf: () => rulesWith() }), leaders.isDone]).toEqual([[], true]);
  });
});
