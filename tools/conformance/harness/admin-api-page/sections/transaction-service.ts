// The examples find and abort a transaction that hangs in the topic `ledger`.
import { readAll } from '../../clients/kcat.ts';
import { milenaJson } from '../../cluster.ts';
import { hangTransaction } from '../../hang-transaction.ts';
import { expect } from '../../process.ts';

const name = 'topics/ledger';
const partition = `${name}/partitions/0`;

const transactionCommand = (cluster, ...args: string[]) =>
  milenaJson('transaction', ...args, '--admin-server', cluster.listener('gateway', cluster.ids('gateway')[0], 'GRPC'));

export const setUp = hangTransaction;

export const after = {
  async ListTransactions({ cluster }) {
    const listed = await transactionCommand(cluster, 'list', '--state', 'complete-commit');
    expect(
      listed.some((each) => each.transactionalId === 'checkout-1'),
      `transaction list: ${JSON.stringify(listed)}`,
    );
  },
  async FindHangingTransactions({ cluster }, stdout) {
    const [found] = JSON.parse(stdout).transactions;
    expect(found.partition === partition && found.transactionalId === 'checkout-1', `found ${stdout}`);
    const old = await transactionCommand(cluster, 'find-hanging');
    expect(old.length === 0, `found before transaction.max.timeout.ms: ${JSON.stringify(old)}`);
    await transactionCommand(cluster, 'abort', 'ledger', '0', '--start-offset', '0', '--dry-run');
    const [producer] = await transactionCommand(cluster, 'producers', 'ledger', '0');
    expect(producer.transactionStartOffset === '0', `after a dry run: ${JSON.stringify(producer)}`);
  },
  async AbortHangingTransaction({ cluster }) {
    // kcat reads with read_committed.
    const values = (await readAll(cluster.bootstrap, 'ledger', { timeoutMs: 30_000 })).map(([, , value]) => value);
    expect(`${values}` === 'blocked', `a consumer reads ${values} after the abort`);
  },
};

export const tearDown = ({ call }) => call('TopicService/DeleteTopic', { name });
