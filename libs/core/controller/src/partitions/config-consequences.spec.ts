import type { ConfigRecord } from '@milena/metadata';
import { clusterWith } from '../testing/partition-fixture';
import { Scenario } from '../testing/scenario';
import { configConsequences } from './config-consequences';
import { MIN_ISR_KEY, UNCLEAN_ELECTION_KEY } from './partition-rules';
import { SWEEP_STEP } from './partition-sweep';

function set(resourceName: string, name: string, value: string): ConfigRecord {
  return { type: 'ConfigRecord', resourceType: resourceName === 't' ? 'TOPIC' : 'BROKER', resourceName, name, value };
}

describe('eligible leader replicas are cleared', () => {
  it.each([
    [
      'of a topic whose minimum changes among other things',
      [set('t', 'retention.ms', '1'), set('t', MIN_ISR_KEY, '2')],
      [{ type: 'ClearElrRecord', topicName: 't' }],
    ],
    [
      'of all topics when that of the cluster does',
      [set('t', MIN_ISR_KEY, '2'), set('', MIN_ISR_KEY, '2')],
      [{ type: 'ClearElrRecord' }],
    ],
    ['of none when it is set to what it was', [set('t', MIN_ISR_KEY, '1')], []],
    ['of none for one broker', [set('1', MIN_ISR_KEY, '2')], []],
  ])('%s', (_name, changes, records) => {
    const { image, defaults } = clusterWith([{}]).scenario;
    expect(configConsequences(image, changes, defaults)).toEqual({ records });
  });

  it('by no record while ELR is disabled', () => {
    const { image, defaults } = clusterWith([{}], new Scenario({}, { elr: false })).scenario;
    expect(configConsequences(image, [set('t', MIN_ISR_KEY, '2')], defaults)).toEqual({ records: [] });
  });
});

it.each([
  [SWEEP_STEP.partitionsMax - 1, false, false],
  [SWEEP_STEP.partitionsMax, false, true],
  [SWEEP_STEP.partitionsMax, true, false],
])('unclean elections for %i partitions, allowed before: %s, take further steps: %s', (length, was, isUnfinished) => {
  const partitions = Array.from({ length }, () => ({}));
  const { image, defaults } = clusterWith(partitions, new Scenario({ uncleanLeaderElection: was })).scenario;
  const { unfinished } = configConsequences(image, [set('t', UNCLEAN_ELECTION_KEY, 'true')], defaults);
  expect(unfinished !== undefined).toBe(isUnfinished);
});
