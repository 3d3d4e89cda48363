import { spawn } from 'node:child_process';
import type { CliOutput } from '../harness/clients/cli-outputs.ts';
import { startKazoo, type KazooSession } from '../harness/clients/kazoo.ts';
import { milena, runMilena, startCluster, type Cluster } from '../harness/cluster.ts';
import { capture, expect, until } from '../harness/process.ts';

export const title =
  'milena znode shows the znodes, sessions and watches of kazoo, and milena metadata and why read a trimmed log through a gateway';
export const needs = ['python'];
export const tier = 'full';
export const timeoutMs = 400_000;

const withinMs = 90_000;
const same = (what: string, actual: unknown, expected: unknown) =>
  expect(JSON.stringify(actual) === JSON.stringify(expected), `${what}: ${JSON.stringify(actual)}`);

/** Runs `milena` against the gateway. */
function commandLine(cluster: Cluster) {
  const gateway = ['--admin-server', cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC')];
  const attempt = (...args: string[]) => runMilena([...args, ...gateway], { anyExit: true });
  const text = async (...args: string[]) => {
    const { code, stdout, stderr } = await attempt(...args);
    expect(code === 0, `milena ${args.join(' ')}: ${stderr}`);
    return stdout;
  };
  const json = async <const Args extends readonly string[]>(...args: Args): Promise<CliOutput<Args>> =>
    JSON.parse(await text(...args, '-o', 'json'));
  return { gateway, attempt, text, json };
}

type CommandLine = ReturnType<typeof commandLine>;

async function checkZnodes({ json, text }: CommandLine, clients: readonly KazooSession[], shims: number[]) {
  const holder = clients[0]!;
  const waiter = clients[1]!;
  await holder.result('create', '/locks');
  await holder.result('ephemeral', '/locks/one');
  await holder.result('children', '/locks', { watch: true });
  await waiter.result('sync', '/locks');
  const { stat } = await waiter.request('get', '/locks/one', { watch: true });
  const ids = [await holder.result('session'), await waiter.result('session')];

  const znode = await json('znode', 'get', '/locks/one');
  same('the znode', [znode.data, znode.stat!.czxid, znode.stat!.ephemeralOwner], ['eA==', `${stat!.czxid}`, ids[0]]);
  expect((await text('znode', 'list', '/locks')).includes(ids[0]!), 'znode list shows the owner');
  const sessions = await until('both shims to report their client', withinMs, async () => {
    const listed = await json('znode', 'sessions');
    return listed.every(({ clientAddress }) => /:\d+$/.test(clientAddress)) && listed;
  });
  same(
    'the sessions',
    sessions.map(({ sessionId, shimId, ephemeralPaths }) => [sessionId, shimId, ephemeralPaths]),
    [
      [ids[0], shims[0], ['/locks/one']],
      [ids[1], shims[1], []],
    ],
  );
  same('the watches', await json('znode', 'watches', '/locks'), [
    { path: '/locks', kind: 'KIND_CHILD', sessionId: ids[0], shimId: shims[0] },
    { path: '/locks/one', kind: 'KIND_DATA', sessionId: ids[1], shimId: shims[1] },
  ]);
  return { czxid: stat!.czxid!, session: ids[0] };
}

/** Checks that `tail --follow` prints a change that is made after the active controller was killed. */
async function checkFollow(cluster: Cluster, { gateway }: CommandLine, client: KazooSession) {
  const tail = spawn(process.execPath, [milena, 'metadata', 'tail', '-f', ...gateway]);
  let printed = '';
  for (const stream of [tail.stdout, tail.stderr]) stream.on('data', (chunk: Buffer) => (printed += chunk));
  try {
    await until('tail to print the last records', withinMs, () => printed !== '');
    await cluster.kill9('controller', await cluster.activeController());
    let count = 0;
    await until('tail to print a new znode', withinMs, async () => {
      expect(tail.exitCode === null, `tail ended: ${printed}`);
      await client.request('create', `/after-${count++}`);
      return /became the active controller[^]*Znode \/after-\d+ was created/.test(printed);
    });
  } finally {
    tail.kill('SIGKILL');
  }
}

async function checkTrimmed({ attempt, text }: CommandLine, client: KazooSession) {
  let count = 0;
  const stderr = await until('retention to delete offset 0', 180_000, async () => {
    for (const end = count + 100; count < end; count++) await client.request('create', `/locks/filler-${count}`);
    return (await attempt('metadata', 'at', '0')).stderr || false;
  });
  const first = capture(/OFFSET_OUT_OF_RANGE.*first retained offset is (\d+)/, stderr);
  expect(Number(first) > 0, stderr);
  await until('why to start at a snapshot', withinMs, async () =>
    /Znode \/locks .*\(snapshot\)/.test((await attempt('why', 'znode:/locks')).stdout),
  );
  expect(
    (await text('metadata', 'at', new Date().toISOString())).includes('"/locks/filler-0"'),
    'the state has the znodes',
  );
}

export async function run() {
  const set = [
    'metadata.log.segment.bytes=16384',
    'metadata.log.max.record.bytes.between.snapshots=32768',
    'metadata.max.retention.bytes=0',
  ];
  const cluster = await startCluster({ brokers: 1, gateways: 1, shims: 2, set, readyWithinMs: 180_000 });
  const clients: KazooSession[] = [];
  try {
    const cli = commandLine(cluster);
    const shims = cluster.ids('zookeeper');
    for (const id of shims)
      clients.push(await startKazoo(cluster.listener('zookeeper', id, 'ZOOKEEPER'), { timeoutMs: 30_000 }));
    const { czxid, session } = await checkZnodes(cli, clients, shims);
    await clients[0]!.result('stop');
    same(
      'why',
      (await cli.json('why', 'znode:/locks/one')).map(({ record }) => record.summary),
      ['Znode /locks/one was created.', `ZooKeeper session ${session} ended.`],
    );
    expect((await cli.text('metadata', 'at', `${czxid! - 1}`)).includes('"/locks/one"'), 'the past state has the lock');
    await checkFollow(cluster, cli, clients[1]!);
    await checkTrimmed(cli, clients[1]!);
  } finally {
    for (const client of clients) client.kill();
    await cluster.stop();
  }
}
