import type { Note, CaseContext } from '../harness/case-context.ts';
import { startWorker } from '../harness/clients/connect.ts';
import { readAll } from '../harness/clients/kcat.ts';
import { killInTurn, WRITE_MS } from '../harness/kill-in-turn.ts';
import { codeBlocks } from '../harness/page-commands.ts';
import { psql, startPostgres } from '../harness/postgres.ts';
import { debeziumPlugin } from '../harness/prerequisites.ts';
import { expect, withDetails } from '../harness/process.ts';

export const title =
  'Debezium captures every change of a PostgreSQL table, in order, while each broker and a controller are killed';
export const needs = ['kcat', 'debezium'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'full';
export const timeoutMs = 600_000;
export const covers = ['docs/get-started/applications.md'];

const PAGE = 'get-started/applications.md';
const CONNECTOR = '/connectors/shop';
const TOPIC = 'shop.public.orders';
const ROWS_PER_WRITE = 100;
const WITHIN_MS = 120_000;

/** A table whose rows are inserted, updated and deleted. `changes` has Debezium's operation codes by row id. */
async function createTable(port: number) {
  await psql(port, 'create table orders (id int primary key, paid boolean); insert into orders values (0, true)');
  const changes = new Map([[0, 'r']]);
  const write = () => {
    const ids = Array.from({ length: ROWS_PER_WRITE }, (_, index) => changes.size + index);
    for (const id of ids) changes.set(id, 'cud');
    const statementsOf = (id: number) => `
      insert into orders values (${id}, false);
      update orders set paid = true where id = ${id};
      delete from orders where id = ${id};
      select pg_sleep(${WRITE_MS / ROWS_PER_WRITE / 1000});`;
    return psql(port, ids.map(statementsOf).join(''));
  };
  return { changes, write };
}

/** Returns the operation codes in the topic by row id, in the order of their records. */
async function readChanges(bootstrap: string) {
  const changes = new Map<number, string>();
  for (const [, , value] of await readAll(bootstrap, TOPIC, { timeoutMs: 30_000 }).catch(() => [])) {
    // A tombstone follows each deletion.
    if (value === '') continue;
    const { op, before, after }: { op: string; before: { id: number } | null; after: { id: number } | null } =
      JSON.parse(value);
    const { id } = after ?? before!;
    changes.set(id, `${changes.get(id) ?? ''}${op}`);
  }
  return changes;
}

/** Debezium may repeat changes after a failure. */
const withoutRepeats = (operations = '') => [...new Set(operations)].join('');

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ set: ['broker.session.timeout.ms=3000'] });
  const { bootstrap, data } = cluster;
  const set = { 'plugin.path': debeziumPlugin(), 'plugin.discovery': 'service_load' };
  const worker = await startWorker({ bootstrap, directory: data, name: 'worker', set });
  const postgres = await startPostgres({ wal_level: 'logical' });
  try {
    const { changes, write } = await createTable(postgres.port);
    const isCaughtUp = () =>
      worker.until(`the changes of ${changes.size} rows`, WITHIN_MS, async () => {
        await worker.isRunning('shop');
        const found = await readChanges(bootstrap);
        return [...changes].every(([id, operations]) => withoutRepeats(found.get(id)) === operations) && found;
      });
    const config: Record<string, string> = JSON.parse(codeBlocks(PAGE, 'json')[0]!);
    await worker.isReady();
    await worker.request(`${CONNECTOR}/config`, 'PUT', {
      ...config,
      'database.hostname': '127.0.0.1',
      'database.port': `${postgres.port}`,
    });
    await isCaughtUp();
    await killInTurn(cluster, { topic: TOPIC, write, isCaughtUp });

    // A task that did not find its position in Connect's topic of offsets would take another snapshot.
    await worker.request(`${CONNECTOR}/tasks/0/restart`, 'POST');
    await write();
    const found = await isCaughtUp();
    expect(found.get(0) === 'r', `the task took ${found.get(0)!.length} snapshots`);
    const countOf = (byId: Map<number, string>) => [...byId.values()].join('').length;
    note(`all ${countOf(changes)} changes are in the topic, ${countOf(found) - countOf(changes)} of them repeated`);
  } catch (error) {
    throw withDetails(error, worker.output());
  } finally {
    await worker.kill();
    await postgres.stop();
    await cluster.stop();
  }
}
