// Makes a transaction hang: the only replica of the topic `ledger` loses its commit marker in a crash.
import { readdirSync, readFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import type { AdminCall } from './clients/admin-messages.ts';
import { produce } from './clients/kcat.ts';
import type { Cluster } from './cluster.ts';
import { until } from './process.ts';

/** The bytes of a record batch up to the end of its length field. */
const lengthEnd = 12;

/** Leaves a transaction of `checkout-1` hanging at offset 0, and the record `blocked` behind it. Restarts the last broker. */
export async function hangTransaction({ cluster, call }: { cluster: Cluster; call: AdminCall }) {
  const brokerId = cluster.ids('broker').at(-1)!;
  await call('TopicService/CreateTopic', {
    topic: { name: 'topics/ledger' },
    assignments: [{ replicaIds: [brokerId] }],
  });
  await produce(cluster.bootstrap, 'ledger', 'hanging\n', { settings: ['transactional.id=checkout-1'] });
  await until('the commit to be complete', 30_000, async () => {
    const { transaction } = await call('TransactionService/GetTransaction', { name: 'transactions/checkout-1' });
    return transaction!.state === 'TRANSACTION_STATE_COMPLETE_COMMIT';
  });
  await cluster.kill9('broker', brokerId);
  const files = readdirSync(cluster.data, { recursive: true, encoding: 'utf8' });
  const segment = join(cluster.data, files.find((file) => /ledger-0\/\d+\.log$/.test(file)) ?? 'no segment');
  truncateSync(segment, lengthEnd + readFileSync(segment).readInt32BE(lengthEnd - 4));
  cluster.restart('broker', brokerId);
  await cluster.isReady('broker', brokerId, 90_000);
  await produce(cluster.bootstrap, 'ledger', 'blocked\n');
  await until('the transaction to be found hanging', 60_000, async () => {
    const found = await call('TransactionService/FindHangingTransactions', { minIdleDuration: '0s' }).catch(
      () => undefined,
    );
    return found?.transactions!.length === 1;
  });
}
