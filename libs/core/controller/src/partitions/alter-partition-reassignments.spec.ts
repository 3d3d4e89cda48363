import { REASSIGNMENT_THROTTLE_KEY } from '@milena/config-schema';
import type { PartitionState } from '@milena/metadata';
import { NO_NODE, success } from '@milena/model';
import { clusterWith } from '../testing/partition-fixture';
import { REQUEST_DEFAULTS } from '../testing/scenario';
import {
  alterPartitionReassignments,
  MAX_CHANGED_PARTITIONS,
  type AlterPartitionReassignmentsRequest,
  type PartitionReassignment,
} from './alter-partition-reassignments';
import { CHANGES_PER_PART } from './decision-part';

function reassign(state: Partial<PartitionState>, partitions: readonly PartitionReassignment[], validateOnly = false) {
  const { scenario, stateNow } = clusterWith([state]);
  const request = {
    ...REQUEST_DEFAULTS,
    validateOnly,
    allowReplicationFactorChange: true,
    topics: [{ name: 't', partitions }],
  };
  const { topics } = scenario.commit(alterPartitionReassignments(scenario.image, request, scenario));
  return { errors: topics[0]!.partitions.map(({ result }) => (result.ok ? 'NONE' : result.error.code)), ...stateNow() };
}

describe('alterPartitionReassignments', () => {
  it('rejects a second target for the same partition', () => {
    const twice = [[1], [2]].map((target) => ({ partition: 0, target }));
    expect(reassign({}, twice)).toMatchObject({ errors: ['NONE', 'INVALID_REQUEST'], replicas: [1] });
  });

  it('changes nothing for a validate-only request', () => {
    expect(reassign({}, [{ partition: 0, target: [2] }], true)).toMatchObject({
      errors: ['NONE'],
      replicas: [1, 2, 3],
    });
  });

  it('handles no more partitions than the limit of a request', () => {
    const many = Array.from({ length: MAX_CHANGED_PARTITIONS + 1 }, (_, partition) => ({ partition, target: [1] }));
    expect(reassign({}, many).errors.slice(-2)).toEqual(['UNKNOWN_TOPIC_OR_PARTITION', 'POLICY_VIOLATION']);
  });

  it('sorts adding replicas by id, as Kafka does', () => {
    expect(reassign({ replicas: [1], isr: [1] }, [{ partition: 0, target: [3, 2] }]).addingReplicas).toEqual([2, 3]);
  });

  it.each([
    ['is in sync beside two that stay', { leader: 1, isr: [1, 2, 3] }, 'NONE'],
    ['is in sync beside only one that stays', { leader: 1, isr: [1, 3] }, 'INVALID_REPLICA_ASSIGNMENT'],
    ['is eligible beside the only in-sync replica', { leader: 1, isr: [1], elr: [3] }, 'INVALID_REPLICA_ASSIGNMENT'],
    ['has not caught up', { leader: 1, isr: [1] }, 'NONE'],
    ['is in sync beside the only original replica', { replicas: [1, 3], leader: 1, isr: [1, 3] }, 'NONE'],
    ['alone is eligible', { elr: [3], lastKnownElr: [1] }, 'INVALID_REPLICA_ASSIGNMENT'],
    ['led last, and no replica is eligible', { lastKnownElr: [3] }, 'INVALID_REPLICA_ASSIGNMENT'],
    ['is known to have no more than the others', {}, 'NONE'],
  ])('validates a cancellation that removes a replica which %s', (_name, state, error) => {
    const adding = { leader: NO_NODE, isr: [], addingReplicas: [3], ...state };
    expect(reassign(adding, [{ partition: 0, target: undefined }]).errors).toEqual([error]);
  });

  it.each([
    ['drops it', [1, 2], 'INVALID_REPLICA_ASSIGNMENT'],
    ['would complete at once and leave it alone in the ISR', [3, 2], 'INVALID_REPLICA_ASSIGNMENT'],
    ['keeps both in-sync replicas', [3, 1], 'NONE'],
  ])('validates a target that replaces a reassignment with an in-sync new replica, and %s', (_name, target, error) => {
    const moving = { replicas: [3, 4, 1, 2], isr: [1, 3], addingReplicas: [3, 4], removingReplicas: [1, 2] };
    expect(reassign(moving, [{ partition: 0, target }]).errors).toEqual([error]);
  });
});

describe('a request with more changes than fit into one batch', () => {
  const TOPIC = { type: 'TOPIC', name: 't' } as const;
  const REORDERED = Array.from({ length: CHANGES_PER_PART }, (_, partition) => ({ partition, target: [2, 1] }));
  const endingWith = (target: readonly number[]) => [
    { name: 't', partitions: [...REORDERED, { partition: CHANGES_PER_PART, target }] },
  ];

  /** Commits the first part of a request for a throttled topic `t` on brokers 1 and 2. `finish` commits the second part. */
  function begin(topics: AlterPartitionReassignmentsRequest['topics'], validateOnly = false) {
    const partitions = Array.from({ length: CHANGES_PER_PART + 1 }, () => ({ replicas: [1, 2], isr: [1, 2] }));
    const { scenario, stateNow } = clusterWith(partitions);
    const setThrottle = (value: string): void =>
      scenario.append([
        { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: 't', name: REASSIGNMENT_THROTTLE_KEY, value },
      ]);
    setThrottle('1024');
    const request = { ...REQUEST_DEFAULTS, validateOnly, allowReplicationFactorChange: true, topics };
    const first = alterPartitionReassignments(scenario.image, request, scenario);
    scenario.commit(first);
    const finish = () => scenario.commit(first.next!(scenario.image));
    const throttle = () => scenario.image.config(TOPIC).get(REASSIGNMENT_THROTTLE_KEY);
    return { scenario, stateNow, first, finish, setThrottle, throttle };
  }

  it('is written in parts, and the last part responds for all partitions', () => {
    const { stateNow, finish } = begin(endingWith([2, 1]));
    const preferredLeaders = () => [CHANGES_PER_PART - 1, CHANGES_PER_PART].map((at) => stateNow(at)?.replicas[0]);
    expect(preferredLeaders()).toEqual([2, 1]);
    const outcomes = Array.from({ length: CHANGES_PER_PART + 1 }, (_, partition) => ({
      partition,
      result: success(null),
    }));
    expect(finish().topics).toEqual([{ name: 't', partitions: outcomes }]);
    expect(preferredLeaders()).toEqual([2, 2]);
  });

  it('writes nothing if it is validate-only', () => {
    const { first } = begin(endingWith([2, 1]), true);
    expect([first.records.length, first.next]).toEqual([0, undefined]);
  });

  it.each([
    ['is throttled if only its last part adds a replica', [1, 2, 3], '1024'],
    ['leaves no throttle behind if it adds no replica', [2, 1], undefined],
  ])('%s', (_name, target, rate) => {
    const { finish, throttle } = begin(endingWith(target));
    finish();
    expect(throttle()).toBe(rate);
  });

  it.each([
    ['retains the throttle of a topic with remaining partitions', endingWith([1, 2, 3]), '1024'],
    [
      'ends the throttle of a finished topic that gets no replica',
      [
        { name: 't', partitions: REORDERED },
        { name: 'u', partitions: [{ partition: 0, target: [1] }] },
      ],
      undefined,
    ],
  ])('%s, if the controller fails after the first part', (_name, topics, rate) => {
    expect(begin(topics).throttle()).toBe(rate);
  });

  it('does not overwrite a throttle that was set between its parts', () => {
    const { finish, setThrottle, throttle } = begin(endingWith([1, 2, 3]));
    setThrottle('2048');
    finish();
    expect(throttle()).toBe('2048');
  });

  it('reassigns a topic that was created between its parts', () => {
    const { scenario, finish } = begin([
      { name: 't', partitions: REORDERED },
      { name: 'u', partitions: [{ partition: 0, target: [1, 2] }] },
    ]);
    scenario.createTopics([{ name: 'u', assignments: [{ partition: 0, brokerIds: [1] }] }]);
    finish();
    expect(scenario.image.topicByName('u')?.partition(0)?.addingReplicas).toEqual([2]);
  });
});
