import { describeTransactions } from '@milena/kafka-protocol';
import { errorCode, failure, type Result } from '@milena/model';
import type { Transaction } from '@milena/transactions';
import type { ApiHandler } from '../api-handler';

/** DescribeTransactions: describes transactional ids that this broker coordinates. Duplicate ids are described once. */
export const describeTransactionsApi: ApiHandler<typeof describeTransactions> = {
  api: describeTransactions,
  handle({ transactionalIds }, { broker }) {
    const states = [...new Set(transactionalIds)].map((transactionalId) => {
      const found: Result<Transaction> =
        transactionalId === ''
          ? failure('INVALID_REQUEST', 'empty transactional id')
          : broker.transactions.describe(transactionalId);
      return { transactionalId, ...(found.ok ? described(found.value) : nothing(errorCode(found.error.code))) };
    });
    return { throttleTimeMs: 0, transactionStates: states };
  },
};

function described({ status, timeoutMs, startedMs, producerId, producerEpoch, partitions }: Transaction) {
  return {
    errorCode: 0,
    transactionState: status,
    transactionTimeoutMs: timeoutMs,
    transactionStartTimeMs: startedMs,
    producerId,
    producerEpoch,
    topics: partitions,
  };
}

function nothing(code: number) {
  return {
    errorCode: code,
    transactionState: '',
    transactionTimeoutMs: 0,
    transactionStartTimeMs: 0,
    producerId: 0,
    producerEpoch: 0,
    topics: [],
  };
}
