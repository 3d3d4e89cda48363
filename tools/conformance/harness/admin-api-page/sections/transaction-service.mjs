// Makes a transaction hang: the only replica of the topic `ledger` loses its commit marker in a crash.
import { readdirSync, readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { readAll } from '../../clients/kcat.mjs';
import { milenaJson } from '../../cluster.mjs';
import { expect, run, until } from '../../process.mjs';

const name = 'topics/ledger';
const partition = `${name}/partitions/0`;
/** The bytes of a record batch up to the end of its length field. */
const lengthEnd = 12;

const produce = (cluster, value, ...settings) =>
  run('kcat', ['-b', cluster.bootstrap, '-P', '-t', 'ledger', ...settings], { input: `${value}\n` });
const transactionCommand = (cluster, ...args) =>
  milenaJson('transaction', ...args, '--admin-server', cluster.listener('gateway', cluster.ids('gateway')[0], 'GRPC'));

export async function setUp({ cluster, call }) {
  await call('TopicService/CreateTopic', { topic: { name }, assignments: [{ brokerIds: [4] }] });
  await produce(cluster, 'hanging', '-X', 'transactional.id=checkout-1');
  await until('the commit to be complete', 30_000, async () => {
    const { transaction } = await call('TransactionService/GetTransaction', { name: 'transactions/checkout-1' });
    return transaction.state === 'TRANSACTION_STATE_COMPLETE_COMMIT';
  });
  await cluster.kill9('broker', 4);
  const files = readdirSync(cluster.data, { recursive: true, encoding: 'utf8' });
  const segment = join(cluster.data, files.find((file) => /ledger-0\/\d+\.log$/.test(file)) ?? 'no segment');
  truncateSync(segment, lengthEnd + readFileSync(segment).readInt32BE(lengthEnd - 4));
  cluster.restart('broker', 4);
  await cluster.isReady('broker', 4, 90_000);
  await produce(cluster, 'blocked');
  await until('the transaction to be found hanging', 60_000, async () => {
    const found = await call('TransactionService/FindHangingTransactions', { minIdleMs: 0 }).catch(() => undefined);
    return found?.transactions.length === 1;
  });
}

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
