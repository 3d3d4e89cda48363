import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Note } from '../harness/case-context.ts';
import type { AdminMethod, AdminRequest, AdminResponse } from '../harness/clients/admin-messages.ts';
import { isrHistory } from '../harness/clients/isr-history.ts';
import { readAll } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad } from '../harness/clients/load.ts';
import { buildImages } from '../harness/images.ts';
import { imageOfService, onlyService, renderChart, variants } from '../harness/kubernetes/chart.ts';
import { dnsCacheSeconds, nodeAddress, startKubernetes, type Kubernetes } from '../harness/kubernetes/kubernetes.ts';
import { releaseOf, type HelmRelease } from '../harness/kubernetes/release.ts';
import { scalingSteps } from '../harness/kubernetes/scaling.ts';
import { createSecrets } from '../harness/kubernetes/secrets.ts';
import { expect, spread, untilSlowly } from '../harness/process.ts';
import { writeProperties } from '../harness/properties.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

type Admin = ReturnType<typeof adminClients>;

interface Context {
  kubernetes: Kubernetes;
  release: HelmRelease;
  admin: Admin;
  directory: string;
}

/** The release whose gateway is called, and curl's options for the user. */
interface CallOptions {
  release?: string;
  user?: string[];
}

export const title =
  'in Kubernetes, scaling, upgrades and lost pods and volumes fail no record and take no partition below min.insync.replicas';
export const needs = ['kcat', 'python', 'helm', 'kubernetes', 'buildah', 'baseImage'];
export const tier = 'full';
export const isAlone = true;
export const timeoutMs = 2_700_000;
export const covers = ['docker/helm/', 'docker/Dockerfile', 'tools/conformance/harness/kubernetes/'];

const namespace = 'kafka';
const domain = `${namespace}.svc.cluster.local`;
const bootstrap = `milena-bootstrap.${domain}:9092`;
const topic = 'orders';
const partitions = 6;
const minInsyncReplicas = 2;
const upgradeTag = 'upgraded';

/** The chart's defaults, but for the requests, the replicas and the DNS cache, which must suit one small node. */
const small = { resources: { requests: { cpu: '10m', memory: '256Mi' } } };
const values = {
  imageRegistry: 'localhost',
  dnsCacheSeconds,
  controller: small,
  broker: { ...small, external: { enabled: true, type: 'NodePort', host: nodeAddress } },
  gateway: { ...small, replicas: 1 },
  shim: { ...small, replicas: 1 },
  registry: { ...small, replicas: 1 },
  cli: { enabled: true },
};

/** The API server accepts every variant of the chart, without a warning of the restricted Pod Security level. */
async function checkAdmission(kubernetes: Kubernetes) {
  const labels = {
    'pod-security.kubernetes.io/enforce': 'restricted',
    'pod-security.kubernetes.io/warn': 'restricted',
  };
  await kubernetes.apply([{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels } }]);
  const dryRun = ['apply', '--server-side', '--dry-run=server', '--warnings-as-errors', '-f', '-'];
  for (const variant of Object.values(variants))
    await kubernetes.kubectl(dryRun, { input: await renderChart(variant) });
}

async function importImages(kubernetes: Kubernetes, images: Awaited<ReturnType<typeof buildImages>>) {
  for (const { image, file } of Object.values(images)) {
    await kubernetes.importImage(file);
    await kubernetes.tagImage(image, image.replace(/[^:]+$/, upgradeTag));
    rmSync(file);
  }
}

/** The clients of the stateless services, and the configuration of librdkafka, all as `admin`. */
function adminClients(kubernetes: Kubernetes, { directory, password }: { directory: string; password: string }) {
  const ca = join(directory, 'ca.crt');
  const certificate = join(directory, 'admin.pem');
  const curl = ['-sS', '--fail-with-body', '--cacert', ca];
  async function call<Method extends AdminMethod>(
    method: Method,
    request: AdminRequest<Method>,
    { release = 'milena', user = ['-u', `admin:${password}`] }: CallOptions = {},
  ): Promise<AdminResponse<Method>> {
    const url = `https://${release}-gateway.${domain}:8080/milena.admin.v1.${method}`;
    return JSON.parse(
      (await kubernetes.run('curl', [...curl, '--json', JSON.stringify(request), ...user, url])).stdout,
    );
  }
  return {
    librdkafka: {
      'security.protocol': 'SASL_SSL',
      'ssl.ca.location': ca,
      'sasl.mechanism': 'PLAIN',
      'sasl.username': 'admin',
      'sasl.password': password,
    },
    quorum: async (options?: CallOptions) => (await call('QuorumService/GetQuorum', {}, options)).quorum!,
    broker: async (id: number) => (await call('BrokerService/GetBroker', { name: `brokers/${id}` })).broker!,
    async registerSchema(): Promise<{ id: number }> {
      const url = `https://milena-registry.${domain}:8081/subjects/orders-value/versions`;
      const request = ['--json', JSON.stringify({ schema: '"string"' }), '-u', `admin:${password}`, url];
      return JSON.parse((await kubernetes.run('curl', [...curl, ...request])).stdout);
    },
    subjects: async () => (await call('SchemaService/ListSubjects', {})).subjects,
    async shimStatus() {
      const args = [
        's_client',
        '-quiet',
        '-connect',
        `milena-shim.${domain}:2181`,
        '-CAfile',
        ca,
        '-cert',
        certificate,
      ];
      return (await kubernetes.run('openssl', args, { input: 'ruok', anyExit: true })).stdout;
    },
  };
}

/** Waits until the stateless services respond through their Services, and returns the quorum's three voters. */
async function checkServices(admin: Admin) {
  await untilSlowly('the shim to respond', 60_000, async () => (await admin.shimStatus()) === 'imok');
  const { voters } = await untilSlowly('the gateway to respond', 60_000, () => admin.quorum().catch(() => undefined));
  const { id } = await untilSlowly('the registry to respond', 60_000, () =>
    admin.registerSchema().catch(() => undefined),
  );
  expect(id === 1, `the only schema has the id ${id}`);
  await untilSlowly('the gateway to reach the registry', 60_000, () => admin.subjects().catch(() => undefined));
  const ids = voters!.map(({ nodeId }) => nodeId).sort();
  expect(ids.join() === '1001,1002,1003', `the voters are ${ids}`);
  return voters;
}

async function checkInstallation({ kubernetes, release, admin }: Context) {
  await checkServices(admin);
  const brokers = await release.cli('broker', 'list');
  expect(brokers.match(/zone-a/g)?.length === 3, `the racks of the brokers are not the node's zone:\n${brokers}`);
  const { spec } = (await release.pods())[0]!;
  const { machineId } = await admin.broker(1);
  expect(machineId === spec.nodeName, `the machine of broker 1 is ${machineId}, and its node ${spec.nodeName}`);
  const anonymous = await admin.quorum({ user: [] }).catch(({ message }: Error) => message);
  expect(
    typeof anonymous === 'string' && /unauthenticated/.test(anonymous),
    `the gateway did not require authentication: ${JSON.stringify(anonymous)}`,
  );
  const plaintext = await kubernetes.run('kcat', ['-b', bootstrap, '-L', '-m', '3'], { anyExit: true });
  expect(plaintext.code !== 0, 'a broker served a client without TLS and SASL');
}

/** Gives one service a new image tag. All its pods must be replaced, and no other pod. */
async function upgradeAlone(release: HelmRelease, service: string) {
  const before = new Set((await release.pods()).map(({ metadata }) => metadata.uid));
  await release.apply({ [service]: { image: { tag: upgradeTag } } });
  for (const { metadata } of await release.pods()) {
    const isReplaced = !before.has(metadata.uid);
    const isUpgraded = metadata.labels['app.kubernetes.io/component'] === service;
    expect(
      isReplaced === isUpgraded,
      `the upgrade of ${service} ${isReplaced ? 'replaced' : 'skipped'} ${metadata.name}`,
    );
  }
}

async function replaceVolume(release: HelmRelease, pod: string) {
  const identity = async () => readFileSync(join(await release.logDirectory(pod), 'meta.properties'), 'utf8');
  const before = await identity();
  await release.replaceVolume(pod);
  const after = await identity();
  const isSame = (key: string) => after.split('\n').some((line) => line.startsWith(`${key}=`) && before.includes(line));
  expect(isSame('cluster.id') && !isSame('directory.id'), `${pod} had\n${before}\nand now has\n${after}`);
}

/** The steps that run under load, by name. Controller 1001 keeps its volume, and so the whole metadata log. */
function disruptions({ kubernetes, release, admin }: Context): Record<string, () => Promise<void>> {
  const deletePods = (...args: string[]) => release.kubectl(['delete', 'pod', ...args]).then(release.settled);
  const upgrades = Object.keys(imageOfService).map((each) => [`upgrade ${each}`, () => upgradeAlone(release, each)]);
  return {
    ...scalingSteps({ release, admin }),
    ...Object.fromEntries(upgrades),
    'delete the active controller': async () => deletePods(`milena-controller-${(await admin.quorum()).leaderId}`),
    'delete a broker with a grace period of 1 s': () => deletePods('milena-broker-1', '--now'),
    'delete the stateless services': () =>
      deletePods('--selector', 'app.kubernetes.io/component in (gateway,shim,registry)'),
    'replace the volume of a controller': () => replaceVolume(release, 'milena-controller-1002'),
    'replace the volume of a broker': () => replaceVolume(release, 'milena-broker-2'),
    'install a gateway as a release of its own': async () => {
      const quorum = [1001, 1002, 1003].map((id) => `milena-controller-${id}.milena-controller.${domain}:9093`);
      await releaseOf(kubernetes, { name: 'edge', namespace }).apply({
        ...onlyService('gateway', quorum),
        imageRegistry: values.imageRegistry,
        security: { adminSecret: 'milena-admin' },
        gateway: { ...values.gateway, tlsSecret: 'milena-gateway-tls' },
      });
      await untilSlowly('that gateway to respond', 60_000, () => admin.quorum({ release: 'edge' }).catch(() => false));
    },
  };
}

/** Runs the disruptions under a producer inside the cluster, and reads the records back through the node ports. */
async function disruptUnderLoad(context: Context, note: Note) {
  const { kubernetes, release, admin, directory } = context;
  const { launcher } = kubernetes;
  await release.cli('topic', 'create', topic, '--partitions', `${partitions}`);
  const load = await startLoad({ bootstrap, topic, partitions, rate: 50, set: admin.librdkafka, directory, launcher });
  try {
    for (const [name, disrupt] of Object.entries(disruptions(context))) {
      const started = performance.now();
      const before = load.rows().length;
      await disrupt();
      await checkServices(admin);
      const records = load.rows().length - before;
      expect(records > 0 && load.isRunning(), `${name}: the producer made no progress; it ${load.describe()}`);
      note(`${name}: ${Math.round((performance.now() - started) / 1000)} s, ${records} records`);
    }
    const rows = await load.stop();
    const failed = rows.filter(({ error }) => error !== undefined);
    expect(failed.length === 0, `${failed.length} records failed, first: ${JSON.stringify(failed[0])}`);
    const configFile = join(directory, 'kcat.conf');
    writeProperties(configFile, admin.librdkafka);
    note(verifyLoad(rows, await readAll(`${nodeAddress}:30092`, topic, { configFile, launcher })));
    note(`acknowledgements: ${spread(rows.map(({ sent, done }) => done - sent))}`);
  } finally {
    load.kill();
  }
}

async function checkIsrHistory(release: HelmRelease, note: Note) {
  const logDirectory = await release.logDirectory('milena-controller-1001');
  const isTooSmall = ({ isr }: { isr: readonly number[] }) => isr.length < minInsyncReplicas;
  // The registry may create its topic while the installation has only one active broker, which is then the whole ISR.
  const readHistory = async () => {
    const all = await isrHistory(logDirectory);
    const firstOfRegistry = all.find(({ partition }) => partition === '_schemas-0');
    return all.filter((change) => change !== firstOfRegistry);
  };
  const history = await readHistory();
  expect(history.length > partitions, `the metadata log has only ${history.length} ISRs`);
  const below = history.filter(isTooSmall);
  expect(
    below.length === 0,
    `${below.length} ISRs were below min.insync.replicas: ${JSON.stringify(below.slice(0, 6))}`,
  );
  note(
    `${history.length} ISRs in the metadata log, the smallest of ${Math.min(...history.map(({ isr }) => isr.length))}`,
  );
  // Proves that the check above can fail.
  await release.kubectl(['delete', 'pod', 'milena-broker-1', 'milena-broker-2', '--wait=false']);
  await untilSlowly('the history to show that two brokers stopped together', 60_000, async () =>
    (await readHistory()).some(isTooSmall),
  );
}

export async function run(note: Note) {
  const directory = temporaryDirectory('milena-chart');
  const images = await buildImages(directory);
  const kubernetes = await startKubernetes({ lifetimeMs: timeoutMs, volumes: 10 });
  const release = releaseOf(kubernetes, { name: 'milena', namespace });
  try {
    await checkAdmission(kubernetes);
    await importImages(kubernetes, images);
    const caDirectory = join(directory, 'ca');
    const password = await createSecrets(kubernetes, { namespace, directory: caDirectory });
    const context = {
      kubernetes,
      release,
      directory,
      admin: adminClients(kubernetes, { directory: caDirectory, password }),
    };
    const started = performance.now();
    await release.apply(values);
    note(`install: ${Math.round((performance.now() - started) / 1000)} s`);
    await checkInstallation(context);
    await disruptUnderLoad(context, note);
    await checkIsrHistory(release, note);
  } catch (error) {
    console.error(await release.describe());
    throw error;
  } finally {
    await kubernetes.stop();
  }
}
