import { expect, until } from '../../process.ts';
import { balanceEnded } from '../balance-ended.ts';
import type { BeforeHooks, AfterHooks } from '../run-section.ts';

export const before: BeforeHooks = {
  // A reassignment of an empty partition is complete at once, unless its new replica cannot fetch.
  async ReassignPartitions({ cluster, call, defer }) {
    const name = 'topics/payments';
    await call('TopicService/ReassignPartitions', { name, placements: [{ partitionIndex: 0, replicaIds: [1, 2, 3] }] });
    await until('partition 0 to be on brokers 1 to 3', 60_000, async () => {
      return (await call('TopicService/ListReassignments', { parent: name })).reassignments!.length === 0;
    });
    cluster.signal('broker', 4, 'SIGSTOP');
    defer(() => cluster.signal('broker', 4, 'SIGCONT'));
  },
};

export const after: AfterHooks = {
  SetReplicationFactor: balanceEnded,
  CancelReassignments({ cluster }, stdout) {
    cluster.signal('broker', 4, 'SIGCONT');
    expect(stdout.includes('topics/payments/partitions/0'), `no reassignment was cancelled: ${stdout}`);
  },
};
