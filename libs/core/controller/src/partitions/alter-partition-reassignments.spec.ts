import type { PartitionState } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import { clusterWith } from '../testing/partition-fixture';
import { REQUEST_DEFAULTS } from '../testing/scenario';
import {
  alterPartitionReassignments,
  MAX_CHANGED_PARTITIONS,
  type PartitionReassignment,
} from './alter-partition-reassignments';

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
    ['is in sync beside one who stays', { leader: 1, isr: [1, 3] }, 'NONE'],
    ['alone is eligible', { elr: [3], lastKnownElr: [1] }, 'INVALID_REPLICA_ASSIGNMENT'],
    ['led last, and no replica is eligible', { lastKnownElr: [3] }, 'INVALID_REPLICA_ASSIGNMENT'],
    ['is known to have no more than the others', {}, 'NONE'],
  ])('validates a cancellation that removes a replica which %s', (_name, state, error) => {
    const adding = { leader: NO_NODE, isr: [], addingReplicas: [3], ...state };
    expect(reassign(adding, [{ partition: 0, target: undefined }]).errors).toEqual([error]);
  });
});
