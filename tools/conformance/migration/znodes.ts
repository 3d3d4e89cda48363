import { deepStrictEqual, equal, match } from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startApacheZookeeper } from '../harness/apache-zookeeper.ts';
import type { Note } from '../harness/case-context.ts';
import type { CliOutputs } from '../harness/clients/cli-outputs.ts';
import { fourLetters } from '../harness/clients/zkcli.ts';
import { milena, root, startCluster, type Cluster } from '../harness/cluster.ts';
import { codeBlocks, milenaExits, pageCommands } from '../harness/page-commands.ts';
import { python, zookeeperClassPath } from '../harness/prerequisites.ts';
import { expect, run as runCommand, until } from '../harness/process.ts';
import { freeAddress } from '../harness/properties.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

/** The working directory, the address of the source, and the shim's addresses without and with TLS. */
interface Setup {
  cwd: string;
  source: string;
  plain: string;
  secure: string;
}

export const title = 'the commands of docs/migrate/from-zookeeper.md copy znodes with their ACLs and counters';
export const needs = ['python', 'zookeeperTools'];
export const tier = 'full';
export const timeoutMs = 900_000;

const PAGE = 'migrate/from-zookeeper.md';
const ZNODES_PER_ROUND = 5_000;
/** Self-signed key and certificate for localhost, used by all parties. */
const pem = join(root, 'libs', 'adapter', 'packet-sockets', 'testdata', 'localhost.pem');

/** Arguments of Python that run statements with a kazoo client `zk`. */
const kazooArguments = (address: string, code: string) => [
  '-c',
  `from kazoo.client import KazooClient\nzk = KazooClient("${address}")\nzk.start(timeout=30)\n${code}\nzk.stop()`,
];
const kazoo = async (address: string, code: string) =>
  (await runCommand(python(), kazooArguments(address, code))).stdout.trim();
type Report = CliOutputs['migrate znodes'];
const findings = ({ json }: { json: Report }) => json.findings.map(({ kind, path }) => `${kind} ${path}`).sort();
const znodeCount = async (address: string) => Number(/Node count: (\d+)/.exec(await fourLetters(address, 'srvr'))?.[1]);

async function startSource(directory: string, znodes: number) {
  const dataDir = join(directory, 'data');
  const writer = '../harness/clients/WriteZookeeperSnapshot.java';
  const java = ['-XX:TieredStopAtLevel=1', '-cp', zookeeperClassPath(), join(import.meta.dirname, writer)];
  await runCommand('java', [...java, dataDir, `${znodes}`], { timeoutMs: 120_000 });
  const digest = `super:${createHash('sha1').update('super:secret').digest('base64')}`;
  return startApacheZookeeper({ set: { dataDir, 'DigestAuthenticationProvider.superDigest': digest } });
}

/** Restarts the shim with a TLS port and a super user, and returns its two addresses. */
async function secureShim(cluster: Cluster) {
  const id = cluster.ids('zookeeper')[0]!;
  const plain = cluster.listener('zookeeper', id, 'ZOOKEEPER');
  const grpc = cluster.listener('zookeeper', id, 'GRPC');
  const secure = await freeAddress();
  const tls = 'listener.name.zookeeper_secure.ssl';
  const settings = [
    `zookeeper.listeners=ZOOKEEPER://${plain},ZOOKEEPER_SECURE://${secure},GRPC://${grpc}`,
    'listener.security.protocol.map=CONTROLLER:PLAINTEXT,ZOOKEEPER:PLAINTEXT,GRPC:PLAINTEXT,ZOOKEEPER_SECURE:SSL',
    ...['keystore', 'truststore'].flatMap((store) => [`${tls}.${store}.type=PEM`, `${tls}.${store}.location=${pem}`]),
    `${tls}.client.auth=required`,
    'super.users=User:CN=zookeeper spec',
  ];
  await cluster.killAndRestart('zookeeper', id, settings.map((setting) => ['--set', setting]).flat());
  await until('the shim to serve', 30_000, async () => (await fourLetters(plain, 'isro').catch(() => '')) === 'rw');
  return { plain, secure };
}

/** Returns a function that runs `milena migrate znodes` with two connect strings and expects an exit code. */
function migrator(cwd: string) {
  return (code: number, from: string, to: string, ...more: string[]) => {
    const files = ['--from-config', 'source.properties', '--to-config', 'admin.properties'];
    return milenaExits<Report>(code, ['migrate', 'znodes', '--from', from, '--to', to, ...files, ...more], { cwd });
  };
}

async function checkRejections({ cwd, source, plain, secure }: Setup) {
  const migrate = migrator(cwd);
  const odd = await migrate(1, `${source}/odd`, secure, '--dry-run');
  deepStrictEqual(findings(odd), [
    'oversized /odd/oversized',
    'reserved /odd/brokers/topics',
    'unsupported-acl /odd/custom',
  ]);
  const anonymous = await migrate(1, `${source}/app`, `${secure}/app`, '--dry-run', '--from-config', 'no.properties');
  deepStrictEqual(findings(anonymous), [
    'ephemeral /app/lock/owner',
    'unreadable /app/masked',
    'unreadable /app/secret',
  ]);
  match((await migrate(1, source, plain, '--to-config', 'no.properties')).stderr, /not a super user/);
  match((await migrate(1, source, source, '--to-config', 'no.properties')).stderr, /check that it is a Milena shim/);
  match((await migrate(1, '127.0.0.1:1', secure, '--from-config', 'no.properties')).stderr, /ECONNREFUSED/);
  match((await migrate(3, `${source}/typo`, secure)).stderr, /\/typo does not exist at the source/);
  match((await migrate(3, source, `${secure}/no/parent`)).stderr, /\/no does not exist in the shim/);
  match((await migrate(2, source, secure, '--exclude', 'app/')).stderr, /must be a full znode path/);
  match((await migrate(2, secure, `${secure}/in`, '--from-config', 'admin.properties')).stderr, /inside the tree/);
  await kazoo(source, 'zk.add_auth("digest", "super:secret")\nzk.delete("/odd", recursive=True)');
}

async function checkPage({ cwd, source, plain, secure }: Setup, note: Note) {
  const [dryRun, copy, verify] = pageCommands(PAGE, { 'zk-1:2181': source, 'shim-1:2281': secure });
  const options = { cwd, timeoutMs: 400_000 };
  const before = await znodeCount(plain);
  const planned = await milenaExits<Report>(0, dryRun!, options);
  deepStrictEqual(findings(planned), ['ephemeral /app/lock/owner', 'system /zookeeper']);
  equal(await znodeCount(plain), before);
  const interrupted = spawn(process.execPath, [milena, ...copy!], { cwd, stdio: 'ignore' });
  await until('the copy to start', 60_000, async () => (await znodeCount(plain)) > before + 200).finally(() =>
    interrupted.kill('SIGKILL'),
  );
  expect(
    findings(await milenaExits<Report>(1, verify!, options))
      .join()
      .includes('missing /'),
    'no znode is missing',
  );
  const started = performance.now();
  const { json } = await milenaExits<Report>(0, copy!, options);
  note(`copied ${json.created} and verified ${json.znodes} znodes in ${Math.round(performance.now() - started)} ms`);
  expect(json.verified && json.znodes > ZNODES_PER_ROUND && json.znodes === planned.json.znodes, JSON.stringify(json));
}

/** Reads the copy with another client than the one that wrote it. */
async function checkCopy({ plain }: Setup) {
  const code = `
print(zk.get("/app/null")[0], len(zk.get("/app/large")[0]), zk.get("/big/4999")[0], zk.get_children("/app/lock"))
print(zk.create("/app/queue/item-", sequence=True), zk.create("/app/lock/n-", sequence=True, ephemeral=True))
zk.delete("/app/queue/item-2000000000")
try: zk.get("/app/secret")
except Exception as error: print(type(error).__name__)
zk.add_auth("digest", "ann:pencil")
print(zk.get("/app/secret/below")[0], [acl.id.scheme for acl in zk.get_acls("/app/secret")[0]])`;
  deepStrictEqual((await kazoo(plain, code)).split('\n'), [
    "None 1000000 b'data 4999' []",
    '/app/queue/item-2000000000 /app/lock/n-0000000001',
    'NoAuthError',
    "b'below' ['digest', 'sasl']",
  ]);
}

async function checkDifferences({ cwd, source, plain, secure }: Setup) {
  const migrate = (code: number, ...more: string[]) =>
    migrator(cwd)(code, `${source}/app`, `${secure}/app`, '--exclude', '/app/lock/owner', ...more);
  const problems = async (...more: string[]) =>
    findings(await migrate(1, ...more)).filter((each) => !/^excluded/.test(each));
  await kazoo(plain, 'zk.set("/app/null", b"mine")\nzk.create("/app/mine")');
  deepStrictEqual(await problems(), ['different /app/null', 'extra /app/mine']);
  equal(await kazoo(plain, 'print(zk.get("/app/null")[0])\nzk.delete("/app/mine")'), "b'mine'");
  equal((await migrate(0, '--overwrite')).json.overwritten, 1);
  await kazoo(source, 'for _ in range(5): zk.create("/app/lock/n-", sequence=True, ephemeral=True)');
  deepStrictEqual(await problems('--verify'), ['counter /app/lock']);
  // The data stays the same, so only the comparison of the two passes can find this writer.
  const writes = 'print(flush=True)\nwhile True: zk.set("/app/queue", b"/app/queue")';
  const writer = spawn(python(), kazooArguments(source, writes));
  try {
    await once(writer.stdout, 'data');
    deepStrictEqual(await problems(), ['changed /app']);
  } finally {
    writer.kill('SIGKILL');
  }
}

export async function run(note: Note, { rounds = 1 }: { rounds?: number } = {}) {
  const cwd = temporaryDirectory('milena-migrate');
  const [sourceFile, adminFile] = codeBlocks(PAGE, 'properties');
  writeFileSync(join(cwd, 'source.properties'), sourceFile!);
  writeFileSync(join(cwd, 'admin.properties'), adminFile!);
  writeFileSync(join(cwd, 'no.properties'), 'zookeeper.connection.timeout.ms=5000');
  for (const name of ['ca.pem', 'admin.pem']) copyFileSync(pem, join(cwd, name));
  const zookeeper = await startSource(cwd, rounds * ZNODES_PER_ROUND);
  let cluster;
  try {
    // With one controller and one broker, all nodes would share a process, and the shim could not restart alone.
    cluster = await startCluster({ controllers: 3, brokers: 1, shims: 1 });
    const setup = { cwd, source: zookeeper.address, ...(await secureShim(cluster)) };
    await checkRejections(setup);
    note('rejected bad input');
    await checkPage(setup, note);
    await checkCopy(setup);
    await checkDifferences(setup);
  } finally {
    await cluster?.stop();
    await zookeeper.stop();
  }
}
