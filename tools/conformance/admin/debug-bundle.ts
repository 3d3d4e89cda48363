import { deepStrictEqual } from 'node:assert';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Node } from '@milena/proto/admin/node';
import { gatewayCaller } from '../harness/admin-api-page/run-section.ts';
import { MARK } from '../harness/canaries/canary-keys.ts';
import type { Json } from '../harness/clients/admin-messages.ts';
import { runMilena, startCluster, type Cluster } from '../harness/cluster.ts';
import { python } from '../harness/prerequisites.ts';
import { expect, run as runCommand, until, type RunOptions } from '../harness/process.ts';
import { startSecuredNode } from '../harness/secured/secured-node.ts';
import { makeSecurityDirectory } from '../harness/secured/security-directory.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title =
  'a debug bundle has every node, lists those that are down, and has no secret, record or znode data';
export const needs = ['python'];
export const tier = 'affected';
export const timeoutMs = 300_000;

const PLANTED = 'planted-91c4';
const cli = (args: readonly string[], options?: RunOptions) => runMilena(args, { timeoutMs: 60_000, ...options });

/** Collects a bundle, unpacks it with the system's tar, and checks that no file has a secret in a common encoding. */
async function collect(connection: readonly string[], secrets: readonly string[]) {
  const directory = temporaryDirectory('milena-bundle');
  const archive = join(directory, 'bundle.tar.gz');
  const { stdout } = await cli(['debug', 'bundle', archive, ...connection, '-o', 'json']);
  expect((statSync(archive).mode & 0o077) === 0, 'other users may read the archive');
  await runCommand('tar', ['-xzf', archive, '-C', directory]);
  const top = join(directory, 'milena-debug');
  const paths = readdirSync(top, { recursive: true, encoding: 'utf8' }).filter((path) => path.includes('.'));
  const files = Object.fromEntries(paths.map((path) => [path, readFileSync(join(top, path), 'utf8')]));
  const encoded = (text: string) => [text, Buffer.from(text).toString('hex'), btoa(text).slice(0, 12)];
  for (const [path, text] of Object.entries(files))
    for (const secret of [...secrets.flatMap(encoded), 'PRIVATE KEY', 'storedKey'])
      expect(!text.includes(secret), `${path} contains the secret ${secret}`);
  const { parts }: { parts: { part: string; status: string }[] } = JSON.parse(stdout);
  return { files, failed: parts.filter(({ status }) => status !== 'complete') };
}

async function plantSecrets(cluster: Cluster) {
  const broker = ['-b', cluster.bootstrap];
  await cli(['topic', 'create', 'orders', '--replication-factor=2', ...broker]);
  await cli(['produce', 'orders', ...broker], { input: `${PLANTED}-record\n` });
  await cli(['config', 'set', 'broker', '1', `listener.name.plaintext.plugin.secret=${PLANTED}-dynamic`, ...broker]);
  const shim = cluster.listener('zookeeper', cluster.ids('zookeeper')[0]!, 'ZOOKEEPER');
  const create = `zk = KazooClient('${shim}'); zk.start(60); zk.create('/${PLANTED}', b'${PLANTED}-data'); zk.stop()`;
  await runCommand(python(), ['-c', `from kazoo.client import KazooClient; ${create}`], { timeoutMs: 90_000 });
}

async function checkEveryRole() {
  const set = [`ssl.key.password=${PLANTED}-static`];
  const cluster = await startCluster({
    controllers: 1,
    brokers: 2,
    gateways: 2,
    shims: 1,
    set,
    readyWithinMs: 180_000,
  });
  try {
    const connection = ['--admin-server', cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC')];
    const call = gatewayCaller(cluster);
    await plantSecrets(cluster);
    await cluster.kill9('broker', 2);
    await until('five running nodes', 60_000, async () => (await call('NodeService/ListNodes', {})).nodes!.length >= 5);
    // Every node logs this change as a warning.
    for (const { name } of (await call('NodeService/ListNodes', {})).nodes!)
      await call('NodeService/SetLogLevel', { name, logLevel: 'warn' });
    const { files, failed } = await collect(connection, [PLANTED, MARK]);
    deepStrictEqual(
      failed.map(({ part }) => part),
      ['nodes/2'],
      JSON.stringify(failed),
    );
    const nodes: Json<Node>[] = JSON.parse(files['nodes.json']!);
    deepStrictEqual(nodes.flatMap(({ roles }) => roles).sort(), [
      'broker',
      'controller',
      'gateway',
      'gateway',
      'zookeeper',
    ]);
    for (const { name } of nodes) {
      expect(files[`${name}/config.json`]!.includes('ssl.key.password'), `${name} has no config`);
      expect(files[`${name}/metrics.txt`]!.includes('milena_build_info'), `${name} has no metrics`);
      expect(files[`${name}/warnings.json`]!.includes('log level changed'), `${name} lacks its warning`);
    }
    for (const path of ['metadata-state.ndjson', 'metadata-log.ndjson'])
      expect(files[path]!.includes('plugin.secret'), `${path} lacks the dynamic config`);

    await cluster.kill9('controller', 101);
    const headless = await collect(connection, [PLANTED, MARK]);
    expect(headless.files['health.json']!.includes('NO_ACTIVE_CONTROLLER'), 'the lost quorum is not reported');
    expect(
      'nodes/1/metrics.txt' in headless.files && headless.files['topics.ndjson']!.includes('orders'),
      'parts are missing',
    );
  } finally {
    await cluster.stop();
  }
}

/** The client file of `milena init` authenticates to the gateway, and a user without ACLs gets no bundle. */
async function checkSecuredNode() {
  const directory = await makeSecurityDirectory();
  const node = await startSecuredNode(directory);
  try {
    const as = (file: string) => ['--admin-server', node.at.GRPC, '--command-config', file];
    const admin = as(directory.file('admin.properties'));
    await until(
      'a healthy cluster',
      60_000,
      async () => (await cli(['cluster', 'health', ...admin], { anyExit: true })).code === 0,
    );
    deepStrictEqual((await collect(admin, [directory.admin['sasl.password']!, MARK])).failed, []);
    const rejected = async (connection: readonly string[], message: RegExp, exitCode = 1) => {
      const { code, stderr } = await cli(['debug', 'bundle', directory.file('none'), ...connection], { anyExit: true });
      expect(code === exitCode && message.test(stderr), `exit code ${code}: ${stderr}`);
    };
    await rejected(
      as(directory.file('operator.properties')),
      /^milena: CLUSTER_AUTHORIZATION_FAILED: User:operator .*\n$/,
    );
    await rejected(['--admin-server', node.at.GRPC], /^milena: admin gateway .* uses TLS, but .*\n$/, 2);
  } finally {
    await node.stop();
    directory.remove();
  }
}

export async function run() {
  await checkEveryRole();
  await checkSecuredNode();
}
