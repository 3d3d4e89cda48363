// Finds and aborts hanging transactions (KIP-664). A partition is added to a transaction at the coordinator before the
// first record is appended, and removed after the marker. A transaction is therefore hanging if its coordinator does
// not have the partition at a moment when the transaction is open in it.

import {
  brokerName,
  partitionIn,
  partitionName,
  resourceId,
  type AdminCall,
  type AdminRequest,
  type AdminResponse,
} from '@milena/admin-api';
import { transactionAdminRpcs, type Plain } from '@milena/cluster-protocol';
import type { MetadataImage } from '@milena/metadata';
import { failure, NO_NODE, success, type Result, type TopicPartition } from '@milena/model';
import { ReadConsistency } from '@milena/proto/admin/consistency';
import type { TransactionService } from '@milena/proto/admin/transaction';
import type { ListOpenTransactionsRequest, PartitionProducer } from '@milena/proto/broker/transaction_admin';
import type { GatewayContext } from '../gateway-context';
import { requestedMs } from '../requests/timestamp-field';
import { findTopic } from '../topics/topic-message';
import { callLeader } from './call-leader';
import { queryCoordinators } from './query-coordinators';
import { producerMessage } from './transaction-messages';

type Service = typeof TransactionService;

/** Maximum number of open transactions that one call examines. */
const EXAMINED_MAX = 1_000;
const LEADERLESS_SHOWN_MAX = 100;

export async function findHangingTransactions(
  context: GatewayContext,
  { parent, minIdleDuration }: AdminRequest<Service, 'findHangingTransactions'>,
  call: AdminCall,
): AdminResponse<Service, 'findHangingTransactions'> {
  const named = resourceId(parent || 'topics/-');
  const metadata = context.metadata();
  if (!metadata.ok) return metadata;
  const { image } = metadata.value;
  const topic = named === '-' ? '' : named;
  const known = topic === '' ? undefined : findTopic(image, parent);
  if (known?.ok === false) return known;
  const request = {
    topic,
    limit: EXAMINED_MAX + 1,
    ...(minIdleDuration && { minIdleMs: requestedMs(minIdleDuration) }),
  };
  const before = await openTransactions(context, image, request, call);
  const examined = before.open.slice(0, EXAMINED_MAX);
  const hanging = await unknownToCoordinators(context, examined, call);
  if (!hanging.ok) return hanging;
  // A transaction that ended normally after the first query is unknown to its coordinator too.
  const after = hanging.value.length === 0 ? before : await openTransactions(context, image, request, call);
  const stillOpen = new Set(after.open.map(transactionKey));
  return success({
    transactions: hanging.value.filter(({ open }) => stillOpen.has(transactionKey(open))).map(({ message }) => message),
    truncated: before.truncated,
    unreachable: [...new Set([...before.unreachable, ...after.unreachable])],
  });
}

export async function abortHangingTransaction(
  context: GatewayContext,
  { name, transactionStartOffset: start, validateOnly }: AdminRequest<Service, 'abortHangingTransaction'>,
  call: AdminCall,
): AdminResponse<Service, 'abortHangingTransaction'> {
  const partition = partitionIn(name);
  const details = { about: { partition: name } };
  const findOpen = async (): Promise<Result<Plain<PartitionProducer>>> => {
    const request = { ...partition, after: -1, limit: 1, transactionStartOffset: Number(start) };
    const found = await callLeader(context, partition, transactionAdminRpcs.listProducers, request, call);
    if (!found.ok) return found;
    const [producer] = found.value.producers;
    if (producer !== undefined) return success(producer);
    return failure('RESOURCE_NOT_FOUND', `no open transaction starts at offset ${start} of ${name}`, details);
  };
  const open = await findOpen();
  if (!open.ok) return open;
  const hanging = await unknownToCoordinators(context, [open.value], call);
  if (!hanging.ok) return hanging;
  if (hanging.value[0] === undefined) {
    const message =
      `the transaction at offset ${start} of ${name} is not hanging: its coordinator will end it. ` +
      'Aborting it in one partition would break its atomicity';
    return failure('INVALID_TXN_STATE', message, details);
  }
  const confirmed = validateOnly
    ? await findOpen()
    : await callLeader(context, open.value, transactionAdminRpcs.abortTransaction, { producer: open.value }, call);
  return confirmed.ok ? success({ transaction: hanging.value[0].message }) : confirmed;
}

/** Returns the hanging transactions of one partition that begin below `before`. Fails unless that is known. */
export async function hangingBefore(
  context: GatewayContext,
  { before, ...target }: TopicPartition & { readonly before: number },
  call: AdminCall,
): Promise<Result<readonly Plain<PartitionProducer>[]>> {
  const { listProducers, listOpenTransactions } = transactionAdminRpcs;
  // ListOpenTransactions omits a partition whose producers the broker cannot list.
  const known = await callLeader(context, target, listProducers, { ...target, after: -1, limit: 1 }, call);
  if (!known.ok) return known;
  const request = { topic: target.topic, minIdleMs: 0, limit: EXAMINED_MAX };
  const open = await callLeader(context, target, listOpenTransactions, request, call);
  if (!open.ok) return open;
  const examined = open.value.producers.filter(
    ({ partition, transactionStartOffset }) => partition === target.partition && transactionStartOffset < before,
  );
  const hanging = await unknownToCoordinators(context, examined, call);
  return hanging.ok ? success(hanging.value.map((each) => each.open)) : hanging;
}

/** Queries the partition leaders for their open transactions in topics that the caller may read, oldest first. */
async function openTransactions(
  context: GatewayContext,
  image: MetadataImage,
  request: Plain<ListOpenTransactionsRequest>,
  call: AdminCall,
) {
  const mayRead = (topic: string): boolean => call.access.may('READ', 'TOPIC', topic);
  const leaders = new Set<number>();
  const unreachable: string[] = [];
  for (const topic of request.topic === '' ? image.topics() : [image.topicByName(request.topic)]) {
    if (topic === undefined || !mayRead(topic.name)) continue;
    for (const [partition, { leader }] of [...topic.partitions()].entries()) {
      if (leader !== NO_NODE) leaders.add(leader);
      else if (unreachable.length < LEADERLESS_SHOWN_MAX)
        unreachable.push(partitionName({ topic: topic.name, partition }));
    }
  }
  const lists = await Promise.all(
    [...leaders].map(async (id) => {
      const response = await context.callBroker(id, transactionAdminRpcs.listOpenTransactions, request, call);
      if (!response.ok) unreachable.push(brokerName(id));
      return response.ok ? response.value.producers : [];
    }),
  );
  const all = lists.flat().sort((left, right) => left.lastTimestamp - right.lastTimestamp);
  return { open: all.filter(({ topic }) => mayRead(topic)), truncated: all.length > EXAMINED_MAX, unreachable };
}

/** Returns the open transactions whose partition is in no transaction of their producer id at any coordinator. */
async function unknownToCoordinators(
  context: GatewayContext,
  opens: readonly Plain<PartitionProducer>[],
  call: AdminCall,
) {
  if (opens.length === 0) return success([]);
  // A former coordinator, which a stale image could name, does not have the latest transactions.
  const metadata = await context.read({ readConsistency: ReadConsistency.LINEARIZABLE }, call);
  if (!metadata.ok) return metadata;
  const producerIds = [...new Set(opens.map(({ producerId }) => producerId))];
  // The caller's ACLs must not filter this list: a hidden transaction would look like a hanging one.
  const request = { after: '', limit: EXAMINED_MAX, statuses: [], producerIds, durationMs: -1, withPartitions: true };
  const { transactions, unreachable } = await queryCoordinators(context, metadata.value.image, request, call);
  if (unreachable.length > 0) {
    const message = `cannot check for hanging transactions, because coordinators are unavailable: ${unreachable.join(', ')}`;
    return failure('COORDINATOR_NOT_AVAILABLE', message);
  }
  return success(
    opens.flatMap((open) => {
      const owners = transactions.filter(({ producerId }) => producerId === open.producerId);
      const isKnown = owners
        .flatMap(({ partitions }) => partitions)
        .some(({ topic, partitions }) => topic === open.topic && partitions.includes(open.partition));
      if (isKnown) return [];
      const { transactionalId = '' } =
        owners.find((each) => call.access.may('DESCRIBE', 'TRANSACTIONAL_ID', each.transactionalId)) ?? {};
      return [{ open, message: { partition: partitionName(open), producer: producerMessage(open), transactionalId } }];
    }),
  );
}

const transactionKey = (open: Plain<PartitionProducer>): string =>
  `${partitionName(open)}@${open.transactionStartOffset}`;
