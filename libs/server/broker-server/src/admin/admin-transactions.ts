import type { Plain } from '@milena/cluster-protocol';
import { TRANSACTION_TOPIC, type MetadataImage } from '@milena/metadata';
import { success, type Result } from '@milena/model';
import type {
  CoordinatedTransaction,
  DescribeTransactionResponse,
  ListTransactionsRequest,
} from '@milena/proto/broker/transaction_admin';
import { AclIndex, decideAccess } from '@milena/security';
import type { TransactionCoordinators } from '@milena/transaction-coordinator';
import { transactionFilter, type Transaction } from '@milena/transactions';

/** Lists the first transactional ids after `request.after` that this broker coordinates and that match the filters. */
export function listTransactions(
  coordinators: Pick<TransactionCoordinators, 'list' | 'hasLoaded'>,
  request: Plain<ListTransactionsRequest>,
  { image, nowMs }: { readonly image: MetadataImage; readonly nowMs: number },
) {
  const isWanted = transactionFilter(request, nowMs);
  const isVisible = visibleTo(request.viewer, image);
  const matching = coordinators
    .list()
    .transactions.filter(({ transactionalId, transaction }) => isWanted(transaction) && isVisible(transactionalId));
  const transactions = matching
    .filter(({ transactionalId }) => transactionalId > request.after)
    .sort((left, right) => (left.transactionalId < right.transactionalId ? -1 : 1))
    .slice(0, request.limit)
    .map(({ transactionalId, transaction }) => ({
      ...described(transactionalId, transaction),
      ...(!request.withPartitions && { partitions: [] }),
    }));
  const indexes = [...Array(image.topicByName(TRANSACTION_TOPIC)?.partitionCount ?? 0).keys()];
  return success({
    transactions,
    totalCount: matching.length,
    loadedPartitions: indexes.filter((index) => coordinators.hasLoaded(index)),
  });
}

export function describeTransaction(
  coordinators: Pick<TransactionCoordinators, 'describe'>,
  transactionalId: string,
): Result<Plain<DescribeTransactionResponse>> {
  const found = coordinators.describe(transactionalId);
  return found.ok ? success({ transaction: described(transactionalId, found.value) }) : found;
}

/** The broker filters by ACL before it cuts the page, because a page token contains the last id of its page. */
function visibleTo(viewer: Plain<ListTransactionsRequest>['viewer'], image: MetadataImage): (id: string) => boolean {
  if (viewer === undefined) return () => true;
  const acls = new AclIndex(image.acls.filter(({ resourceType }) => resourceType === 'TRANSACTIONAL_ID').values());
  const rules = { acls, superUsers: [], allowsWithoutAcl: viewer.allowsWithoutAcl, isSchemasTopic: () => false };
  return (resourceName) =>
    decideAccess(rules, viewer, { operation: 'DESCRIBE', resourceType: 'TRANSACTIONAL_ID', resourceName }).isAllowed;
}

function described(transactionalId: string, transaction: Transaction): Plain<CoordinatedTransaction> {
  const { status, producerId, producerEpoch, timeoutMs, startedMs, partitions } = transaction;
  return { transactionalId, status, producerId, producerEpoch, timeoutMs, startedMs, partitions };
}
