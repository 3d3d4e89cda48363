import { emptyImage } from '@milena/metadata';
import { producerId } from '@milena/model';
import type { Transaction } from '@milena/transactions';
import { listTransactions } from './admin-transactions';

const none = producerId(0);
const transaction: Transaction = {
  producerId: producerId(7),
  producerEpoch: 0,
  lastProducerEpoch: -1,
  previousProducerId: none,
  nextProducerId: none,
  timeoutMs: 1,
  status: 'Ongoing',
  partitions: [],
  updatedMs: 0,
  startedMs: 0,
  version: 2,
};

function listed(fields: object) {
  const transactions = ['d', 'a', 'c', 'b'].map((transactionalId) => ({ transactionalId, transaction }));
  const coordinators = { list: () => ({ error: 'NONE' as const, transactions }), hasLoaded: () => true };
  const request = {
    after: 'a',
    limit: 2,
    statuses: [],
    producerIds: [],
    durationMs: -1,
    withPartitions: false,
    ...fields,
  };
  const result = listTransactions(coordinators, request, { image: emptyImage, nowMs: 1 });
  if (!result.ok) return result;
  return {
    ids: result.value.transactions.map(({ transactionalId }) => transactionalId),
    total: result.value.totalCount,
  };
}

it('returns the first ids after the previous page', () => {
  expect(listed({})).toEqual({ ids: ['b', 'c'], total: 4 });
});

it('returns and counts only the ids that the viewer may describe', () => {
  const viewer = { principal: 'User:alice', host: '127.0.0.1' };
  expect(listed({ viewer: { ...viewer, allowsWithoutAcl: false } })).toEqual({ ids: [], total: 0 });
  expect(listed({ viewer: { ...viewer, allowsWithoutAcl: true } })).toEqual({ ids: ['b', 'c'], total: 4 });
});
