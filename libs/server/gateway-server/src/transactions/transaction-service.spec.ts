import { transactionAdminRpcs, type Plain } from '@milena/cluster-protocol';
import { TRANSACTION_TOPIC } from '@milena/metadata';
import { success } from '@milena/model';
import type {
  CoordinatedTransaction,
  ListTransactionsRequest,
  PartitionProducer,
} from '@milena/proto/broker/transaction_admin';
import { broker, GatewayFixture, served, topic } from '../testing/gateway-fixture';

const open: Plain<PartitionProducer> = {
  topic: 'orders',
  partition: 0,
  producerId: 7,
  producerEpoch: 2,
  lastSequence: 4,
  lastTimestamp: Number.MAX_SAFE_INTEGER,
  coordinatorEpoch: 1,
  transactionStartOffset: 50,
};
const ongoing = (partition: number): Plain<CoordinatedTransaction> => ({
  transactionalId: 'checkout',
  status: 'Ongoing',
  producerId: 7,
  producerEpoch: 2,
  timeoutMs: 1,
  startedMs: 1,
  partitions: [{ topic: 'orders', partitions: [partition] }],
});
const abort = { name: 'topics/orders/partitions/0', transactionStartOffset: 50n };

/** A cluster whose only broker has the transaction `open`, and whose coordinator has `transactions`. */
async function cluster(
  transactions: Plain<CoordinatedTransaction>[],
  { loadedPartitions = [0, 1], scans = Infinity, keys = {} } = {},
) {
  const fixture = new GatewayFixture(keys);
  fixture.log.commit([broker(1), ...topic('orders', 1, [1, 1]), ...topic(TRANSACTION_TOPIC, 2, [1, 1])]);
  await fixture.pollReadiness(2);
  const aborted: Plain<PartitionProducer>[] = [];
  const queries: Plain<ListTransactionsRequest>[] = [];
  let scanned = 0;
  fixture.server(
    'broker1',
    9094,
    served(
      transactionAdminRpcs.listTransactions,
      (query) => (queries.push(query), success({ transactions, loadedPartitions, totalCount: transactions.length })),
    ),
    served(transactionAdminRpcs.listOpenTransactions, () => success({ producers: scanned++ < scans ? [open] : [] })),
    served(transactionAdminRpcs.listProducers, ({ transactionStartOffset = 50 }) =>
      success({ producers: transactionStartOffset === 50 ? [open] : [] }),
    ),
    served(transactionAdminRpcs.abortTransaction, ({ producer }) => (aborted.push(producer), success({}))),
  );
  const call = (method: string, request = {}) => fixture.call(`TransactionService/${method}`, request);
  return { fixture, call, aborted, queries };
}

it.each([
  ['no coordinator has the producer', []],
  ['the transaction has other partitions', [ongoing(1)]],
])('finds and aborts a transaction if %s', async (_, transactions) => {
  const { call, aborted } = await cluster(transactions);
  expect(await call('FindHangingTransactions')).toMatchObject({
    transactions: [{ partition: abort.name, producer: { producerId: '7', transactionStartOffset: '50' } }],
  });
  await call('AbortHangingTransaction', { ...abort, validateOnly: true });
  expect(aborted).toEqual([]);
  await call('AbortHangingTransaction', abort);
  expect(aborted).toMatchObject([{ producerId: 7, producerEpoch: 2, lastSequence: 4 }]);
});

it('neither reports nor aborts a transaction that its coordinator has', async () => {
  const { call, aborted } = await cluster([ongoing(0)]);
  expect(await call('FindHangingTransactions')).toEqual({});
  expect((await call('AbortHangingTransaction', abort)).failure?.code).toBe('INVALID_TXN_STATE');
  expect(aborted).toEqual([]);
});

it('neither reports nor aborts a transaction while a coordinator is loading', async () => {
  const { call } = await cluster([], { loadedPartitions: [0] });
  expect((await call('FindHangingTransactions')).failure?.code).toBe('COORDINATOR_NOT_AVAILABLE');
  expect((await call('AbortHangingTransaction', abort)).failure?.code).toBe('COORDINATOR_NOT_AVAILABLE');
  expect(await call('ListTransactions')).toEqual({ totalSize: 0, unreachable: ['brokers/1'] });
});

it('does not report a transaction that ends during the search', async () => {
  expect(await (await cluster([], { scans: 1 })).call('FindHangingTransactions')).toEqual({});
});

it.each([
  [undefined, 'INVALID_REQUEST'],
  [2n ** 63n - 1n, 'INVALID_REQUEST'],
  [51n, 'RESOURCE_NOT_FOUND'],
])('rejects an abort at offset %s', async (transactionStartOffset, code) => {
  const { call } = await cluster([]);
  expect((await call('AbortHangingTransaction', { ...abort, transactionStartOffset })).failure?.code).toBe(code);
});

it("applies the caller's ACLs to a list, but not to the check for a hanging transaction", async () => {
  const { fixture, call, queries } = await cluster([ongoing(1)], { keys: { 'authorizer.class.name': 'any' } });
  const acl = { resourceName: 'orders', patternType: 'LITERAL', principal: 'User:*', host: '*' } as const;
  fixture.log.commit([
    { type: 'AccessControlEntryRecord', resourceType: 'TOPIC', operation: 'READ', permissionType: 'ALLOW', ...acl },
  ]);
  await fixture.pollReadiness(2);
  await call('ListTransactions');
  const found = await call('FindHangingTransactions', { parent: 'topics/orders' });
  expect(queries.map(({ viewer }) => viewer?.principal)).toEqual(['User:ANONYMOUS', undefined]);
  expect(found).toHaveProperty('transactions.0.partition');
  expect(found).not.toHaveProperty('transactions.0.transactionalId');
});
