// The plan moves replicas of `orders` to broker 4, which is paused so that there is still something to cancel.
import type { AdminResponse } from '../../clients/admin-messages.ts';
import { expect, until } from '../../process.ts';
import { balanceEnded } from '../balance-ended.ts';
import type { BeforeHooks, AfterHooks, SectionContext } from '../run-section.ts';

export const before: BeforeHooks = {
  ExecuteBalance({ cluster, defer }) {
    cluster.signal('broker', 4, 'SIGSTOP');
    defer(() => cluster.signal('broker', 4, 'SIGCONT'));
  },
};

export const after: AfterHooks = {
  PlanBalance({ substitute }, stdout) {
    const { plan }: AdminResponse<'BalanceService/PlanBalance'> = JSON.parse(stdout);
    expect(plan!.moveCount! > 0, `the plan has no moves: ${stdout}`);
    substitute('balancePlans/12-5f3a9c01', plan!.name!);
  },
};

export async function tearDown({ cluster, call }: SectionContext) {
  await balanceEnded({ call });
  cluster.signal('broker', 4, 'SIGCONT');
  const name = 'topics/orders';
  const placements = [0, 1, 2].map((index) => ({
    partitionIndex: index,
    replicaIds: [0, 1, 2].map((next) => ((index + next) % 3) + 1),
  }));
  await call('TopicService/ReassignPartitions', { name, placements });
  await until('orders to be back on brokers 1 to 3, and broker 4 to be active', 90_000, async () => {
    const { reassignments } = await call('TopicService/ListReassignments', { parent: name });
    const { broker } = await call('BrokerService/GetBroker', { name: 'brokers/4' });
    return reassignments!.length === 0 && broker!.state === 'STATE_ACTIVE';
  });
}
