import { brokerName, partitionName, type AdminCall } from '@milena/admin-api';
import { transactionAdminRpcs, type Plain } from '@milena/cluster-protocol';
import { TRANSACTION_TOPIC, type MetadataImage } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import type { ListTransactionsRequest } from '@milena/proto/broker/transaction_admin';
import type { GatewayContext } from '../gateway-context';

/**
 * Sends a list request to all transaction coordinators in parallel, and returns their transactional ids sorted by id.
 * The list is complete only if `unreachable` is empty: then every leader of `__transaction_state` in `image` has
 * confirmed that it has loaded its partitions.
 */
export async function queryCoordinators(
  context: GatewayContext,
  image: MetadataImage,
  request: Plain<ListTransactionsRequest>,
  call: AdminCall,
) {
  const leaders = Array.from(image.topicByName(TRANSACTION_TOPIC)?.partitions() ?? [], ({ leader }) => leader);
  const coordinators = [...new Set(leaders)].filter((id) => id !== NO_NODE);
  const responses = new Map(
    await Promise.all(
      coordinators.map(
        async (id) => [id, await context.callBroker(id, transactionAdminRpcs.listTransactions, request, call)] as const,
      ),
    ),
  );
  const unreachable = leaders.flatMap((leader, partition) => {
    const response = responses.get(leader);
    if (response === undefined) return [partitionName({ topic: TRANSACTION_TOPIC, partition })];
    return response.ok && response.value.loadedPartitions.includes(partition) ? [] : [brokerName(leader)];
  });
  const transactions = [...responses]
    .flatMap(([coordinatorId, response]) =>
      response.ok ? response.value.transactions.map((each) => ({ ...each, coordinatorId })) : [],
    )
    .sort((left, right) => (left.transactionalId < right.transactionalId ? -1 : 1));
  const totalCount = [...responses.values()].reduce((sum, each) => sum + (each.ok ? each.value.totalCount : 0), 0);
  return { transactions, totalCount, unreachable: [...new Set(unreachable)] };
}
