import { deepStrictEqual, match } from 'node:assert/strict';
import { startApacheZookeeper } from '../harness/apache-zookeeper.ts';
import type { CliOutputs } from '../harness/clients/cli-outputs.ts';
import { produceLines } from '../harness/clients/kcat.ts';
import { startCluster, type Cluster } from '../harness/cluster.ts';
import { milenaExits, pageCommands } from '../harness/page-commands.ts';
import { python } from '../harness/prerequisites.ts';
import { run as runCommand } from '../harness/process.ts';

export const title = 'the commands of docs/migrate/consumer-offsets.md commit the offsets from ZooKeeper and a shim';
export const needs = ['kcat', 'python', 'zookeeperTools'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const CREATE = `
import json, sys
from kazoo.client import KazooClient
client = KazooClient(sys.argv[1])
client.start(timeout=30)
for path, data in json.loads(sys.argv[2]).items():
    client.create("/kafka/consumers/" + path, data.encode(), makepath=True)
client.stop()
`;

const ZNODES = {
  'billing/offsets/orders/0': '7',
  'ahead/offsets/orders/0': '2',
  'running/ids/consumer-1': '{}',
  'running/offsets/orders/0': '1',
  'odd/offsets/orders/0': '9223372036854775807',
  'odd/offsets/orders/1': '0',
  'odd/offsets/orders/x': '0',
  'odd/offsets/no such topic/0': '0',
  'text/offsets/orders/0': '-1',
};

const create = (address: string, znodes: Record<string, string | null>) =>
  runCommand(python(), ['-c', CREATE, address, JSON.stringify(znodes)]);
const migrateOffsets = milenaExits<CliOutputs['migrate offsets']>;
const outcomes = ({ json }: { json: CliOutputs['migrate offsets'] }) =>
  json.map(({ group, action, offset }) => `${group} ${action} ${offset ?? '-'}`);

async function check(cluster: Cluster, zookeeper: { address: string }) {
  const at = ['--bootstrap-server', cluster.bootstrap];
  await milenaExits(0, ['topic', 'create', 'orders', '--partitions', '1', ...at]);
  await produceLines(cluster.bootstrap, 'orders', (stdin) => stdin.end('record\n'.repeat(10)));
  await milenaExits(0, ['group', 'reset-offsets', 'ahead', 'orders', '--to', '5', ...at]);
  await create(zookeeper.address, ZNODES);
  const commandsFor = (address: string) =>
    pageCommands('migrate/consumer-offsets.md', { 'zk-1:2181': address, 'kafka-1:9092': cluster.bootstrap });
  const [dryRun, commit, describe] = commandsFor(zookeeper.address);
  const committed = async () =>
    (await milenaExits<CliOutputs['group describe']>(0, describe!)).json[0]!.offsets.map((each) => each.committed);
  const skipped = [...Array<string>(4).fill('odd skip -'), 'running skip -', 'text skip -'];
  deepStrictEqual(outcomes(await migrateOffsets(1, dryRun!)), ['ahead keep 5', 'billing commit 7', ...skipped]);
  await milenaExits(3, describe!);
  deepStrictEqual(outcomes(await migrateOffsets(0, commit!)), ['billing commit 7']);
  deepStrictEqual(await committed(), [7]);
  deepStrictEqual(outcomes(await migrateOffsets(0, commit!)), ['billing keep 7']);

  const shim = cluster.listener('zookeeper', cluster.ids('zookeeper')[0]!, 'ZOOKEEPER');
  await create(shim, { 'billing/offsets/orders/0': '10' });
  deepStrictEqual(outcomes(await migrateOffsets(0, commandsFor(shim)[1]!)), ['billing commit 10']);
  deepStrictEqual(await committed(), [10]);

  const from = (connect: string, ...groups: string[]) => [
    'migrate',
    'offsets',
    ...groups,
    '--zookeeper',
    connect,
    ...at,
  ];
  match((await milenaExits(3, from(zookeeper.address))).stderr, /no groups in \/consumers/);
  match((await milenaExits(3, from(`${zookeeper.address}/typo`))).stderr, /chroot \/typo does not exist/);
  match((await milenaExits(3, from(`${zookeeper.address}/kafka`, 'typo'))).stderr, /group typo: not found/);
  match((await milenaExits(2, from('zk:port'))).stderr, /not host:port/);
}

export async function run() {
  const zookeeper = await startApacheZookeeper();
  try {
    const cluster = await startCluster({ controllers: 1, brokers: 1, shims: 1 });
    await check(cluster, zookeeper).finally(() => cluster.stop());
  } finally {
    await zookeeper.stop();
  }
}
