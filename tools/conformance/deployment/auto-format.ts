import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { ProcessRole } from '@milena/model';
import type { Note } from '../harness/case-context.ts';
import { random } from '../harness/case-random.ts';
import type { QuorumDescription } from '../harness/clients/controllers.ts';
import { readAll, type KcatMetadata } from '../harness/clients/kcat.ts';
import { Cluster, milenaJson, type ClusterProcess } from '../harness/cluster.ts';
import { configureNode, serverCommand, serviceCommand } from '../harness/milena-node.ts';
import { dynamicQuorum, nodeProperties, type Listeners } from '../harness/node-properties.ts';
import { expect, run as runCommand, until } from '../harness/process.ts';
import { freeAddress, freeListeners, readProperties, writeProperties, type Properties } from '../harness/properties.ts';
import { makeSecurityDirectory, type SecurityDirectory } from '../harness/secured/security-directory.ts';

export const title =
  'a secured cluster forms from empty directories, and keeps its id and records when a broker and every controller lose their disks';
export const needs = ['kcat'];
export const tier = 'full';
export const timeoutMs = 600_000;

const CONTROLLERS = [101, 102, 103];
const BROKERS = [1, 2, 3];
/** The harness's names for the gateway and the shim, which have no node.id. */
const GATEWAY = 201;
const SHIM = 301;
/** The node with both roles, which starts last. */
const COMBINED = 9;
const RECORDS = 3_000;
const WAIT_MS = 120_000;

/** The keys of all nodes: TLS with roles between them, and a first administrator whose password is in a file. */
function commonKeys(secured: SecurityDirectory, controllers: string[]): Properties {
  mkdirSync(secured.file('secret'));
  writeFileSync(secured.file('secret/password'), secured.admin['sasl.password']!);
  return {
    ...secured.stores,
    ...dynamicQuorum(controllers),
    'storage.auto.format': 'true',
    'controller.quorum.auto.bootstrap': 'true',
    'listener.security.protocol.map': 'CLIENTS:SASL_SSL,INTERNAL:SSL,CONTROLLER:SSL,GRPC:SASL_SSL,HTTP:SASL_SSL',
    'authorizer.class.name': secured.keys['authorizer.class.name']!,
    'super.users': 'User:admin',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512,PLAIN',
    'config.providers': 'dir',
    'config.providers.dir.class': 'org.apache.kafka.common.config.provider.DirectoryConfigProvider',
    'sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="\${dir:${secured.file('secret')}:password}";`,
  };
}

/** Writes the configuration of every node and client, and starts nothing. */
async function configure(secured: SecurityDirectory) {
  const controllers = await Promise.all(CONTROLLERS.map(freeAddress));
  const common = commonKeys(secured, controllers);
  const processes: ClusterProcess[] = [];
  async function add(roles: [ProcessRole, ...ProcessRole[]], id: number, named: Listeners, keys: Properties = {}) {
    const config = secured.file(`${id}.properties`);
    const listeners = { ...named, monitor: await freeAddress() };
    const [role] = roles;
    const certificate = await secured.certificate(`node-${id}-key`, ...roles.flatMap((each) => ['--role', each]));
    const own = { ...nodeProperties({ roles, listeners }), 'ssl.keystore.location': certificate } satisfies Properties;
    const argv = roles.length > 1 ? serverCommand(config) : serviceCommand(role, config);
    processes.push(configureNode({ role, id, listeners, config, argv }, { ...common, ...own, ...keys }));
  }
  const stateful = (id: number) => ({ 'node.id': id, 'log.dirs': `${dirOf(secured, id)},${dirOf(secured, id)}-b` });
  const ofBroker = () => freeListeners(['CLIENTS', 'INTERNAL']);
  const brokers = await Promise.all(BROKERS.map(ofBroker));
  const ofCombined = { ...(await ofBroker()), CONTROLLER: controllers[0]! };
  await Promise.all([
    ...CONTROLLERS.map((id, at) => add(['controller'], id, { CONTROLLER: controllers[at]! }, stateful(id))),
    ...BROKERS.map((id, at) => add(['broker'], id, brokers[at]!, stateful(id))),
    add(['gateway'], GATEWAY, await freeListeners(['GRPC', 'HTTP'])),
    add(['zookeeper'], SHIM, await freeListeners(['ZOOKEEPER', 'GRPC'])),
    add(['broker', 'controller'], COMBINED, ofCombined, { ...stateful(COMBINED), ...dynamicQuorum([controllers[0]!]) }),
  ]);
  writeProperties(secured.file('plain.kcat.conf'), { ...secured.admin, 'sasl.mechanism': 'PLAIN' });
  writeProperties(secured.file('plain.properties'), {
    ...readProperties(secured.file('admin.properties')),
    'sasl.mechanism': 'PLAIN',
    'sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="${secured.admin['sasl.password']}";`,
  });
  const bootstrap = brokers.map(({ CLIENTS }) => CLIENTS).join();
  const cluster = new Cluster({ ready: { bootstrap, processes }, data: secured.file(''), errors: [] });
  return { cluster, secured, controllers: controllers.join() };
}

type Setup = Awaited<ReturnType<typeof configure>>;

const dirOf = (secured: SecurityDirectory, id: number) => secured.file(`data-${id}`);
const identityOf = (secured: SecurityDirectory, id: number) =>
  readProperties(join(dirOf(secured, id), 'meta.properties'));

/** Waits until the quorum's voters are exactly the controllers' current directories. */
function untilThreeVoters({ secured, controllers }: Setup) {
  const options = ['--bootstrap-controller', controllers, '--command-config', secured.file('operator.properties')];
  return until('three voters with the current directory ids', WAIT_MS, async () => {
    await delay(500);
    const quorum = await milenaJson('quorum', 'describe', ...options).catch(() => undefined);
    const isCurrent = ({ id, directoryId, lag }: QuorumDescription['voters'][number]) =>
      lag >= 0 && directoryId === identityOf(secured, id)['directory.id'];
    return quorum?.voters.length === 3 && quorum.voters.every(isCurrent) ? quorum : undefined;
  });
}

/** Starts the nodes in a random order. While one controller is missing, none may format itself. */
async function form(setup: Setup, note: Note) {
  const { cluster, secured } = setup;
  const shuffled = cluster.ready.processes
    .filter(({ id }) => id !== COMBINED)
    .map((node) => ({ ...node, rank: random.next() }))
    .toSorted((left, right) => left.rank - right.rank);
  const late = shuffled.findLast(({ role }) => role === 'controller')!;
  const early = shuffled.filter((node) => node !== late);
  note(`start order: ${[...early, late].map(({ id }) => id).join(', ')}`);
  for (const { role, id } of early) cluster.restart(role, id);
  for (const { role, id } of early.filter((node) => node.role === 'controller')) {
    await until(`controller ${id} to wait for controller ${late.id} alone`, WAIT_MS, async () => {
      const response = await fetch(`http://${cluster.monitor(role, id)}/readyz`).catch(() => undefined);
      return /unformatted from/.test((await response?.text()) ?? '');
    });
  }
  await delay(3_000);
  const formatted = early.filter(({ id }) => existsSync(join(dirOf(secured, id), 'meta.properties')));
  expect(formatted.length === 0, `formatted without controller ${late.id}: ${formatted.map(({ id }) => id)}`);
  cluster.restart(late.role, late.id);
  for (const { role, id } of shuffled) await cluster.isReady(role, id, WAIT_MS);
}

async function wipe({ cluster, secured }: Setup, role: ProcessRole, id: number) {
  await cluster.kill9(role, id);
  for (const suffix of ['', '-b']) rmSync(dirOf(secured, id) + suffix, { recursive: true, force: true });
  cluster.restart(role, id);
  await cluster.isReady(role, id, WAIT_MS);
}

const kcat = ({ cluster, secured }: Setup, args: string[], input?: string) =>
  runCommand('kcat', ['-F', secured.file('plain.kcat.conf'), '-b', cluster.bootstrap, ...args], { input });

function untilFullIsr(setup: Setup) {
  return until('full ISRs', WAIT_MS, async () => {
    await delay(500);
    const listed = await kcat(setup, ['-L', '-J', '-t', 'orders']).catch(() => undefined);
    const metadata: KcatMetadata | undefined = listed && JSON.parse(listed.stdout);
    const partitions = metadata === undefined ? [] : metadata.topics[0]!.partitions;
    return partitions.length === 3 && partitions.every(({ isrs }) => isrs.length === 3);
  });
}

/** Creates a topic and fills it, as the administrator from the password file. */
async function fillOrders(setup: Setup) {
  const { cluster, secured } = setup;
  const options = ['-b', cluster.bootstrap, '--command-config', secured.file('plain.properties')];
  await milenaJson('topic', 'create', 'orders', '--partitions', '3', '--replication-factor', '3', ...options);
  await untilFullIsr(setup);
  const lines = Array.from({ length: RECORDS }, (_, index) => `${index}:${index}\n`).join('');
  await kcat(setup, ['-P', '-t', 'orders', '-K', ':', '-X', 'enable.idempotence=true'], lines);
}

/** The stateless nodes are observers with generated ids, and the gateway serves the administrator. */
async function checkStateless({ cluster, secured }: Setup, { observers }: QuorumDescription) {
  const generated = observers.filter(({ id }) => id >= 1e9);
  expect(generated.length === 2, `not two observers with generated ids: ${observers.map(({ id }) => id)}`);
  const { stdout } = await runCommand('curl', [
    ...['-sS', '--cacert', secured.file('ca.crt'), '-u', `admin:${secured.admin['sasl.password']}`],
    ...['-H', 'content-type: application/json', '-d', '{}'],
    `https://${cluster.listener('gateway', GATEWAY, 'HTTP')}/milena.admin.v1.TopicService/ListTopics`,
  ]);
  expect(stdout.includes('orders'), `the gateway does not list the topic: ${stdout}`);
}

/** A combined node founds a quorum of one at the old address. A broker with the old cluster's records rejects it. */
async function loseAllControllers({ cluster, secured }: Setup, clusterId: string) {
  for (const id of CONTROLLERS) await cluster.kill9('controller', id);
  // Any running node of the old cluster would prevent the founding.
  await cluster.kill9('broker', 1);
  await cluster.kill9('gateway', GATEWAY);
  await cluster.kill9('zookeeper', SHIM);
  cluster.restart('broker', COMBINED);
  await cluster.isReady('broker', COMBINED, WAIT_MS);
  expect(identityOf(secured, COMBINED)['cluster.id'] !== clusterId, 'the new cluster has the id of the lost one');
  cluster.restart('broker', 1);
  expect((await cluster.exited('broker', 1, WAIT_MS)) === 1, 'broker 1 did not fail in the new cluster');
  const rejection = `broker 1 belongs to cluster ${clusterId}`;
  await until(`"${rejection}"`, 5_000, () => Buffer.concat(cluster.errors).includes(rejection));
}

export async function run(note: Note) {
  const secured = await makeSecurityDirectory();
  const setup = await configure(secured);
  const { cluster } = setup;
  try {
    await form(setup, note);
    const { clusterId } = await untilThreeVoters(setup);
    await fillOrders(setup);
    await checkStateless(setup, await untilThreeVoters(setup));
    await wipe(setup, 'broker', 1);
    await untilFullIsr(setup);
    for (const id of CONTROLLERS) {
      const started = Date.now();
      await wipe(setup, 'controller', id);
      await untilThreeVoters(setup);
      note(`controller ${id} was a voter again ${Date.now() - started} ms after it lost its disk`);
    }
    const ids = new Set([
      clusterId,
      ...[...CONTROLLERS, ...BROKERS].map((id) => identityOf(secured, id)['cluster.id']),
    ]);
    expect(ids.size === 1, `more than one cluster id: ${[...ids]}`);
    await untilFullIsr(setup);
    // Only the broker that lost its disk is left to serve the records.
    for (const id of [2, 3]) {
      await cluster.terminate('broker', id, 20_000);
    }
    const rows = await readAll(cluster.bootstrap, 'orders', { configFile: secured.file('plain.kcat.conf') });
    const distinct = new Set(rows.map(([, , value]) => value)).size;
    expect(rows.length === RECORDS && distinct === RECORDS, `read ${rows.length} records, ${distinct} distinct`);
    await loseAllControllers(setup, clusterId);
  } finally {
    await cluster.stop();
  }
}
