import { reportedReplicationFactor } from './reported-replication-factor';

it('reports the replication factor from before a reassignment until the reassignment completes', () => {
  expect(reportedReplicationFactor({ replicas: [1, 2], addingReplicas: [] })).toBe(2);
  expect(reportedReplicationFactor({ replicas: [1, 3, 4, 2], addingReplicas: [3, 4] })).toBe(2);
});
