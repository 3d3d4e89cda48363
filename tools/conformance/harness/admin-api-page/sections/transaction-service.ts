// The examples find and abort a transaction that hangs in the topic `ledger`.
import type { AdminResponse } from '../../clients/admin-messages.ts';
import { readAll } from '../../clients/kcat.ts';
import { milenaJson, type Cluster } from '../../cluster.ts';
import { hangTransaction } from '../../hang-transaction.ts';
import { expect } from '../../process.ts';
import type { AfterHooks, SectionContext } from '../run-section.ts';

const name = 'topics/ledger';
const partition = `${name}/partitions/0`;

const transactionCommand = <const Args extends readonly string[]>(cluster: Cluster, ...args: Args) =>
  milenaJson('transaction', ...args, '--admin-server', cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC'));

export const setUp = hangTransaction;

export const after: AfterHooks = {
  async ListTransactions({ cluster }) {
    const listed = await transactionCommand(cluster, 'list', '--state', 'complete-commit');
    expect(
      listed.some((each) => each.transactionalId === 'checkout-1'),
      `transaction list: ${JSON.stringify(listed)}`,
    );
  },
  async FindHangingTransactions({ cluster }, stdout) {
    const { transactions }: AdminResponse<'TransactionService/FindHangingTransactions'> = JSON.parse(stdout);
    const found = transactions![0]!;
    expect(found.partition === partition && found.transactionalId === 'checkout-1', `found ${stdout}`);
    const old = await transactionCommand(cluster, 'find-hanging');
    expect(old.length === 0, `found before transaction.max.timeout.ms: ${JSON.stringify(old)}`);
    await transactionCommand(cluster, 'abort', 'ledger', '0', '--start-offset', '0', '--dry-run');
    const [producer] = await transactionCommand(cluster, 'producers', 'ledger', '0');
    expect(producer!.transactionStartOffset === '0', `after a dry run: ${JSON.stringify(producer)}`);
  },
  async AbortHangingTransaction({ cluster }) {
    // kcat reads with read_committed.
    const values = (await readAll(cluster.bootstrap, 'ledger', { timeoutMs: 30_000 })).map(([, , value]) => value);
    expect(`${values}` === 'blocked', `a consumer reads ${values} after the abort`);
  },
};

export const tearDown = ({ call }: SectionContext) => call('TopicService/DeleteTopic', { name });
