import { REASSIGNMENT_THROTTLE_KEY } from '@milena/config-schema';
import type { PartitionState } from '@milena/metadata';
import { clusterWith } from '../testing/partition-fixture';
import { idNamed, REQUEST_DEFAULTS } from '../testing/scenario';
import { alterPartitionReassignments } from './alter-partition-reassignments';
import { CHANGES_PER_PART } from './decision-part';
import { endedThrottleRecords } from './ended-throttle-records';

const TOPIC = { type: 'TOPIC', name: 't' } as const;
const ADDING = { isr: [1, 2], addingReplicas: [3] };

function throttled(partitions: readonly Partial<PartitionState>[]) {
  const { scenario } = clusterWith(partitions);
  scenario.append([
    { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 't', name: REASSIGNMENT_THROTTLE_KEY, value: '1024' },
  ]);
  const cancel = (partition: number, validateOnly = false): void => {
    const topics = [{ name: 't', partitions: [{ partition, target: undefined }] }];
    const request = { ...REQUEST_DEFAULTS, validateOnly, allowReplicationFactorChange: true, topics };
    scenario.commit(alterPartitionReassignments(scenario.image, request, scenario));
  };
  return { scenario, cancel, hasThrottle: () => scenario.image.config(TOPIC).has(REASSIGNMENT_THROTTLE_KEY) };
}

describe("a topic's reassignment throttle", () => {
  it('is deleted when the last adding replica of the topic joins the ISR', () => {
    const { scenario, hasThrottle } = throttled([ADDING, ADDING, {}]);
    scenario.proposeIsr('t', 0, [1, 2, 3]);
    expect(hasThrottle()).toBe(true);
    scenario.proposeIsr('t', 1, [1, 2, 3]);
    expect(hasThrottle()).toBe(false);
  });

  it('is deleted when the last reassignment of the topic is cancelled', () => {
    const { cancel, hasThrottle } = throttled([ADDING, ADDING]);
    cancel(0);
    expect(hasThrottle()).toBe(true);
    cancel(1);
    expect(hasThrottle()).toBe(false);
  });

  it('that is set before a reassignment starts survives ISR changes and validate-only requests', () => {
    const { scenario, cancel, hasThrottle } = throttled([{}]);
    scenario.proposeIsr('t', 0, [1, 2]);
    cancel(0, true);
    expect(hasThrottle()).toBe(true);
  });

  it.each([
    ['is set again by a later part that adds a replica', [1, 2, 4], true],
    ['is not set again by a later part that adds no replica', [2, 1, 3], false],
  ])('that has ended between the parts of a request %s', (_name, target, isThrottled) => {
    const { scenario, hasThrottle } = throttled([ADDING, ...Array.from({ length: CHANGES_PER_PART + 1 }, () => ({}))]);
    scenario.start(4);
    const reordered = Array.from({ length: CHANGES_PER_PART }, (_, at) => ({ partition: at + 1, target: [2, 1, 3] }));
    const topics = [{ name: 't', partitions: [...reordered, { partition: CHANGES_PER_PART + 1, target }] }];
    const request = { ...REQUEST_DEFAULTS, allowReplicationFactorChange: true, topics };
    const first = alterPartitionReassignments(scenario.image, request, scenario);
    scenario.commit(first);
    scenario.proposeIsr('t', 0, [1, 2, 3]);
    expect(hasThrottle()).toBe(false);
    scenario.commit(first.next!(scenario.image));
    expect(hasThrottle()).toBe(isThrottled);
  });

  it('stays when the same batch completes the partition with that index of another topic', () => {
    const { image } = throttled([ADDING]).scenario;
    const other = { type: 'PartitionChangeRecord', topicId: idNamed('u'), partitionId: 0, addingReplicas: [] } as const;
    expect(endedThrottleRecords(image, [image.topicByName('t')], [other])).toEqual([]);
  });
});
