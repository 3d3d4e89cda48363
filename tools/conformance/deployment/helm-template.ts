import { deepStrictEqual, match, rejects } from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { parseAllDocuments } from 'yaml';
import type { Note } from '../harness/case-context.ts';
import { chart, imageOfService, renderChart, variants } from '../harness/kubernetes/chart.ts';
import {
  mayConnect,
  type LabelSelector,
  type NetworkPolicy,
  type Peer,
} from '../harness/kubernetes/network-policies.ts';
import { checkPodMonitors } from '../harness/kubernetes/pod-monitors.ts';
import { helm } from '../harness/prerequisites.ts';
import { expect, run as runCommand } from '../harness/process.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

interface Container {
  command: string[];
  args?: string[];
  ports: { containerPort: number }[];
  readinessProbe: { httpGet: { path: string } };
  env: { name: string; value?: string; valueFrom?: { fieldRef?: { fieldPath: string }; secretKeyRef?: object } }[];
}

interface PodTemplate {
  metadata: { labels: Record<string, string> };
  spec: {
    serviceAccountName?: string;
    containers: [Container, ...Container[]];
    volumes: { secret?: { secretName: string } }[];
    topologySpreadConstraints?: { labelSelector?: LabelSelector; whenUnsatisfiable: string; maxSkew: number }[];
  };
}

/** The fields of the rendered objects that this case reads. An object has only those of its kind. */
interface Manifest {
  kind: string;
  metadata: { name: string; namespace: string; labels: Record<string, string>; annotations: Record<string, string> };
  data: Record<string, string>;
  spec: NetworkPolicy['spec'] & {
    template: PodTemplate;
    maxUnavailable: number;
    publishNotReadyAddresses?: boolean;
    ports: { nodePort?: number }[];
    secretName: string;
    uris: string[];
    dnsNames: string[];
    podMetricsEndpoints: { tlsConfig: { serverName: string } }[];
  };
}

/** Rendered objects, by `KIND/NAME`. */
type Objects = Record<string, Manifest>;

/** The objects of each variant. */
type Rendered = Record<string, Objects>;

export const title =
  'the Helm chart is secure by default, opens each port only to its peers, rejects bad values, and restarts only the service that changed';
export const needs = ['helm'];
export const tier = 'affected';
export const timeoutMs = 120_000;
export const covers = ['docker/helm/'];

const services = Object.keys(imageOfService);
const external = { enabled: true, host: 'broker-{id}.example.com' };
const inNamespace = (name: string) => ({ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } } });

/** Values that the chart must reject, each with a pattern of the error. */
const rejections: [values: object, error: RegExp][] = [
  [{ brokers: {} }, /'brokers' not allowed/],
  [{ broker: { replica: 3 } }, /'replica' not allowed/],
  [{ controller: { replicas: 0 } }, /controller\/replicas/],
  [{ gateway: { image: { tag: 1.1 } } }, /gateway\/image\/tag/],
  [{ security: { enabled: 'no' } }, /security\/enabled/],
  [{ security: { enabled: null } }, /missing property 'enabled'/],
  [{ broker: { config: { num: { partitions: 3 } } } }, /broker\/config\/num/],
  [{ config: { 'super.users': 'User:a\nlisteners=' } }, /config\/super.users/],
  [{ config: { 'log.flush.interval.messages': 2 ** 63 } }, /log.flush.interval.messages is too large.*in quotes/],
  [{ quorum: { bootstrapServers: ['1@host:9093'] } }, /quorum\/bootstrapServers/],
  [{ controller: { enabled: false } }, /quorum.bootstrapServers is required/],
  [{ broker: { firstId: 999 } }, /node ids of brokers and controllers overlap/],
  [{ broker: { config: { 'log.dirs': '/tmp' } } }, /the chart manages log.dirs/],
  [{ broker: { config: { 'broker.count': 4 } } }, /a pod runs one broker/],
  [{ broker: { maxPerNode: -1 } }, /broker\/maxPerNode/],
  [{ broker: { tieredStorage: { url: 'file:///var/lib/milena/remote' } } }, /tieredStorage\/url/],
  [{ broker: { tieredStorage: { restoreUrl: 's3://bucket/old' } } }, /restoreUrl requires broker.tieredStorage.url/],
  [{ broker: { external: { enabled: true } } }, /external.host is required/],
  [{ broker: { external: { enabled: true, host: 'example.com' } } }, /must contain \{id\}/],
  [{ security: { enabled: false }, broker: { external } }, /external.enabled requires security.enabled/],
  [{ security: { enabled: false }, shim: { service: { type: 'NodePort' } } }, /NodePort requires security.enabled/],
  [{ security: { certManager: { enabled: true } } }, /issuerRef.name/],
  [{ broker: { scaling: { decommissionOptions: ['--undo'] } } }, /scaling\/decommissionOptions/],
  [{ broker: { scaling: { adminServer: 'gateway' } } }, /scaling\/adminServer/],
  [{ broker: { enabled: false }, cli: { enabled: true } }, /cli.enabled requires broker.enabled/],
  [{ podMonitor: { enabled: true } }, /requires networkPolicy.from.monitoring/],
  [{ networkPolicy: { from: { monitoring: 'none' } } }, /from\/monitoring/],
  [{ networkPolicy: { from: { monitoring: [{}] } } }, /from\/monitoring/],
  [{ networkPolicy: { from: { monitoring: [{ podSelector: { app: 'prometheus' } }] } } }, /from\/monitoring/],
  [{ networkPolicy: { from: { prometheus: [] } } }, /'prometheus' not allowed/],
];

/** The rendered objects, by `KIND/NAME`. */
async function render(values: object, directory?: string): Promise<Objects> {
  const objects = parseAllDocuments(await renderChart(values, directory)).flatMap((document): Manifest | [] => {
    expect(document.errors.length === 0, `invalid YAML for ${JSON.stringify(values)}: ${document.errors[0]}`);
    return document.toJS() ?? [];
  });
  return Object.fromEntries(objects.map((object) => [`${object.kind}/${object.metadata.name}`, object]));
}

const podOf = (objects: Objects, service: string) =>
  (objects[`StatefulSet/milena-${service}`] ?? objects[`Deployment/milena-${service}`])!.spec.template;
const propertiesOf = (objects: Objects, service: string) =>
  objects[`ConfigMap/milena-${service}`]!.data['server.properties']!;

function checkDefaults(objects: Objects) {
  for (const service of services) {
    const properties = propertiesOf(objects, service);
    expect(!/PLAINTEXT|allow\.unauthenticated/.test(properties), `${service} is not secured:\n${properties}`);
    match(properties, /^authorizer.class.name=.+/m);
    deepStrictEqual(objects[`PodDisruptionBudget/milena-${service}`]!.spec.maxUnavailable, 1);
  }
  for (const service of ['controller', 'broker'])
    deepStrictEqual(podOf(objects, service).spec.containers[0].readinessProbe.httpGet.path, '/readyz?isr=true');
  for (const name of ['controller', 'broker', 'bootstrap'])
    expect(objects[`Service/milena-${name}`]!.spec.publishNotReadyAddresses, `milena-${name} hides unready pods`);
}

function checkVariants(rendered: Rendered) {
  for (const service of services) {
    const objects = Object.values(rendered[`only ${service}`]!);
    deepStrictEqual(
      [...new Set(objects.map(({ metadata }) => metadata.labels['app.kubernetes.io/component']))],
      service === 'broker' ? [service, 'scale-brokers'] : [service],
    );
  }
  match(propertiesOf(rendered['only shim']!, 'shim'), /^controller.quorum.bootstrap.servers=quorum.example.com:9093$/m);
  expect(!JSON.stringify(rendered.insecure).includes('"secret'), 'the insecure variant needs a secret');
  deepStrictEqual(rendered['node ports']!['Service/milena-broker-3-external']!.spec.ports[0]!.nodePort, 30094);
  match(rendered['node ports']!['ConfigMap/milena-broker']!.data['external-ports.properties']!, /^3=30094$/m);
  const { annotations } = rendered['load balancers']!['Service/milena-broker-2-external']!.metadata;
  deepStrictEqual(annotations, { hostname: 'broker-2.example.com' });
  match(propertiesOf(rendered.customized!, 'broker'), /^log.segment.bytes=1073741824$/m);
  match(propertiesOf(rendered.customized!, 'broker'), /^ssl.principal.mapping.rules=RULE:\(\\\\w\+\)/m);
  const hasZoneAsRack = (objects: Objects) => JSON.stringify(podOf(objects, 'broker')).includes('KAFKA_BROKER_RACK');
  deepStrictEqual([rendered.default!, rendered.customized!].map(hasZoneAsRack), [true, false]);
}

/** A broker's machine is its node. Replicas may share one only if nothing keeps all brokers off a single node. */
function checkMachines(rendered: Rendered) {
  const summaryOf = (variant: string) => {
    const { containers, topologySpreadConstraints = [] } = podOf(rendered[variant]!, 'broker').spec;
    for (const { labelSelector } of topologySpreadConstraints)
      deepStrictEqual(labelSelector?.matchLabels!['app.kubernetes.io/component'], 'broker');
    return {
      machine: containers[0].env.find(({ name }) => name === 'KAFKA_BROKER_MACHINE_ID')?.valueFrom!.fieldRef!.fieldPath,
      spread: topologySpreadConstraints.map((each) => `${each.whenUnsatisfiable} ${each.maxSkew}`).join(),
      mayShare: propertiesOf(rendered[variant]!, 'controller').includes('shared.machine.enable=true'),
    };
  };
  const preferred = 'ScheduleAnyway 1,ScheduleAnyway 1';
  deepStrictEqual(['default', 'four brokers per node', 'own spread and a limit', 'customized'].map(summaryOf), [
    { machine: 'spec.nodeName', spread: preferred, mayShare: true },
    { machine: 'spec.nodeName', spread: `${preferred},DoNotSchedule 4`, mayShare: false },
    { machine: undefined, spread: 'DoNotSchedule 2,DoNotSchedule 1', mayShare: false },
    { machine: 'spec.nodeName', spread: '', mayShare: true },
  ]);
  deepStrictEqual(rendered['four brokers per node']!['PodDisruptionBudget/milena-broker']!.spec.maxUnavailable, 1);
}

/** The hook runs before upgrades and rollbacks, gets the new ids, and finds the old ones in the brokers' ConfigMap. */
function checkScalingHook(rendered: Rendered) {
  const jobOf = (variant: string) => rendered[variant]!['Job/milena-scale-brokers']!;
  const containerOf = (variant: string) => jobOf(variant).spec.template.spec.containers[0];
  const variableOf = (variant: string, key: string) => containerOf(variant).env.find(({ name }) => name === key)?.value;
  deepStrictEqual(jobOf('default').metadata.annotations['helm.sh/hook'], 'pre-upgrade,pre-rollback');
  deepStrictEqual(containerOf('default').command.at(-1), '1 2 3');
  deepStrictEqual(rendered.default!['ConfigMap/milena-broker']!.data['node-ids'], '1 2 3');
  deepStrictEqual(containerOf('customized').args, ['--throttle=1000']);
  deepStrictEqual(
    ['default', 'customized', 'only broker'].map((variant) => variableOf(variant, 'MILENA_ADMIN_SERVER')),
    ['milena-gateway.kafka.svc.cluster.local:9644', 'gateway.example.com:9644', undefined],
  );
  deepStrictEqual(
    ['default', 'insecure'].map((variant) => variableOf(variant, 'MILENA_COMMAND_CONFIG')),
    ['/etc/milena/admin.properties', undefined],
  );
}

/** Controllers create a cluster only beside empty brokers, and never if they join a quorum elsewhere. */
async function checkJoiningControllers(defaults: Objects) {
  const joining = await render({ quorum: { bootstrapServers: ['quorum.example.com:9093'] } });
  match(propertiesOf(defaults, 'controller'), /^controller.quorum.auto.bootstrap=true$/m);
  match(propertiesOf(defaults, 'controller'), /^controller.quorum.auto.bootstrap.brokers=1,2,3$/m);
  match(propertiesOf(joining, 'controller'), /^controller.quorum.auto.bootstrap=false$/m);
}

async function checkCustomResources() {
  const objects = await render({
    security: { certManager: { enabled: true, issuerRef: { name: 'ca' } } },
    podMonitor: { enabled: true, labels: { release: 'prometheus' } },
    networkPolicy: { from: { monitoring: [inNamespace('monitoring')] } },
    broker: { external },
  });
  for (const service of services) {
    const { secretName, uris, dnsNames } = objects[`Certificate/milena-${service}`]!.spec;
    deepStrictEqual(podOf(objects, service).spec.volumes.at(-1)!.secret!.secretName, secretName);
    match(
      propertiesOf(objects, service),
      new RegExp(`^process.roles=${uris[0]!.replace('spiffe://milena/', '')}$`, 'm'),
    );
    const { serverName } = objects[`PodMonitor/milena-${service}`]!.spec.podMetricsEndpoints[0]!.tlsConfig;
    expect(dnsNames.includes(serverName), `the certificate of ${service} lacks ${serverName}`);
  }
  const { dnsNames } = objects['Certificate/milena-broker']!.spec;
  for (const name of ['*.milena-broker.kafka.svc.cluster.local', 'milena-bootstrap', 'broker-3.example.com'])
    expect(dnsNames.includes(name), `the certificate of the brokers lacks ${name}`);
}

/** Only the brokers get the store and its secrets, and no secret is in a ConfigMap. */
async function checkTieredStorage(defaults: Objects) {
  const store = {
    url: 's3://bucket/new',
    endpoint: 'https://s3.example.com',
    region: 'eu-1',
    restoreUrl: 's3://bucket/old',
  };
  const tieredStorage = { ...store, credentialsSecret: 'aws', backupKeySecret: 'backup' };
  const objects = await render({ broker: { serviceAccountName: 'with-role', tieredStorage } });
  deepStrictEqual(propertiesOf(objects, 'broker').match(/^remote\..*/gm), [
    'remote.log.backup.encryption.key=${env:BACKUP_KEY}',
    'remote.log.restore.url=s3://bucket/old',
    'remote.log.storage.s3.endpoint=https://s3.example.com',
    'remote.log.storage.s3.region=eu-1',
    'remote.log.storage.system.enable=true',
    'remote.log.storage.url=s3://bucket/new',
  ]);
  const { serviceAccountName, containers } = podOf(objects, 'broker').spec;
  deepStrictEqual(serviceAccountName, 'with-role');
  deepStrictEqual(
    containers[0].env.slice(-3).map(({ name, valueFrom }) => [name, valueFrom!.secretKeyRef]),
    [
      ['AWS_ACCESS_KEY_ID', { name: 'aws', key: 'AWS_ACCESS_KEY_ID' }],
      ['AWS_SECRET_ACCESS_KEY', { name: 'aws', key: 'AWS_SECRET_ACCESS_KEY' }],
      ['BACKUP_KEY', { name: 'backup', key: 'key' }],
    ],
  );
  for (const service of services.filter((each) => each !== 'broker'))
    deepStrictEqual(podOf(objects, service), podOf(defaults, service));
  expect(!propertiesOf(defaults, 'broker').includes('remote.'), 'tiered storage is configured by default');
}

/** For every port of every server, as `SERVICE:PORT`: the names of the peers that may connect, or `all`. */
async function reachability(networkPolicy: object) {
  const objects = await render({ networkPolicy, broker: { external }, cli: { enabled: true } });
  const policies = Object.values(objects).filter(({ kind }) => kind === 'NetworkPolicy');
  const podPeer = ({ metadata }: PodTemplate) => ({ namespace: 'kafka', labels: metadata.labels });
  const own = Object.fromEntries([...services, 'cli'].map((name) => [name, podPeer(podOf(objects, name))]));
  const peers: Record<string, Peer> = {
    ...own,
    hook: podPeer(objects['Job/milena-scale-brokers']!.spec.template),
    'other-release': { ...own.shim, labels: { ...own.shim!.labels, 'app.kubernetes.io/instance': 'other' } },
    // Labels alone must not admit a pod: the owner of another namespace can choose them.
    'other-namespace': { ...own.broker, namespace: 'elsewhere' },
    neighbour: { namespace: 'kafka', labels: { 'app.kubernetes.io/component': 'broker' } },
    app: { namespace: 'shop', labels: { app: 'orders' } },
    ingress: { namespace: 'ingress', labels: {} },
    prometheus: { namespace: 'monitoring', labels: { app: 'prometheus' } },
    grafana: { namespace: 'monitoring', labels: { app: 'grafana' } },
    host: { address: '192.0.2.7' },
  };
  const entries = services.flatMap((service) =>
    podOf(objects, service).spec.containers[0].ports.map(({ containerPort: port }): [string, string] => {
      const names = Object.keys(peers).filter((name) =>
        mayConnect(policies, { source: peers[name]!, target: own[service]!, port }),
      );
      return [`${service}:${port}`, names.length === Object.keys(peers).length ? 'all' : names.sort().join(' ')];
    }),
  );
  return Object.fromEntries(entries);
}

async function checkNetworkPolicies() {
  const monitorPorts = (peers: string) => Object.fromEntries(services.map((service) => [`${service}:9404`, peers]));
  deepStrictEqual(await reachability({}), {
    'controller:9093': 'broker controller gateway other-release registry shim',
    'broker:9094': 'broker controller gateway registry',
    'broker:9092': 'all',
    'broker:9096': 'all',
    'gateway:9644': 'all',
    'gateway:8080': 'all',
    'shim:2181': 'all',
    'registry:8081': 'all',
    'registry:9645': 'all',
    ...monitorPorts(''),
  });
  const from = {
    kafkaClients: [inNamespace('shop')],
    externalClients: [{ ipBlock: { cidr: '192.0.2.0/24' } }],
    adminClients: [inNamespace('ingress')],
    zookeeperClients: [],
    registryClients: [inNamespace('shop')],
    monitoring: [{ ...inNamespace('monitoring'), podSelector: { matchLabels: { app: 'prometheus' } } }],
    otherNodes: [inNamespace('elsewhere')],
  };
  deepStrictEqual(await reachability({ from }), {
    'controller:9093': 'broker controller gateway other-namespace other-release registry shim',
    'broker:9094': 'broker controller gateway other-namespace registry',
    'broker:9092': 'app cli',
    'broker:9096': 'host',
    'gateway:9644': 'cli hook ingress',
    'gateway:8080': 'ingress',
    'shim:2181': '',
    'registry:8081': 'app',
    'registry:9645': 'app broker gateway',
    ...monitorPorts('prometheus'),
  });
  deepStrictEqual([...new Set(Object.values(await reachability({ enabled: false })))], ['all']);
}

/** Kubernetes restarts the pods of a workload exactly when its pod template changes. */
async function checkRestarts(defaults: Objects) {
  async function expectRestarts(expected: string[], values: object, directory = chart) {
    const changed = await render(values, directory);
    const restarted = services.filter((each) => !isDeepStrictEqual(podOf(defaults, each), podOf(changed, each)));
    deepStrictEqual(restarted, expected, `${JSON.stringify(values)} restarts [${restarted}]`);
  }
  for (const service of services) {
    await expectRestarts([service], { [service]: { image: { tag: 'next' } } });
    await expectRestarts([service], { [service]: { config: { 'ssl.enabled.protocols': 'TLSv1.3' } } });
    await expectRestarts([], { [service]: { replicas: 5 } });
  }
  const copy = temporaryDirectory('milena-chart');
  cpSync(chart, copy, { recursive: true });
  const manifest = readFileSync(join(chart, 'Chart.yaml'), 'utf8');
  writeFileSync(join(copy, 'Chart.yaml'), manifest.replace(/^version: .*/m, 'version: 99.0.0'));
  await expectRestarts([], {}, copy);
}

export async function run(note: Note) {
  await runCommand(helm(), ['lint', '--strict', chart]);
  const rendered: Rendered = {};
  for (const [name, values] of Object.entries(variants)) rendered[name] = await render(values);
  checkDefaults(rendered.default!);
  checkVariants(rendered);
  checkMachines(rendered);
  checkScalingHook(rendered);
  await checkJoiningControllers(rendered.default!);
  await checkCustomResources();
  await checkPodMonitors();
  await checkTieredStorage(rendered.default!);
  await checkNetworkPolicies();
  await checkRestarts(rendered.default!);
  for (const [values, error] of rejections)
    await rejects(renderChart(values), error, `no error like ${error} for ${JSON.stringify(values)}`);
  note(`${Object.keys(variants).length} variants rendered, ${rejections.length} bad values rejected`);
}
