// The Helm chart, and the sets of values with which the cases render it.
import { join } from 'node:path';
import { root } from '../cluster.ts';
import { helm } from '../prerequisites.ts';
import { run } from '../process.ts';

export const chart = join(root, 'docker', 'helm', 'milena');

/** The services of the chart, with the names of their images in images.ts. */
export const imageOfService = {
  controller: 'controller-quorum',
  broker: 'broker',
  gateway: 'admin-gateway',
  shim: 'zookeeper-shim',
  registry: 'schema-registry',
};

/** Values for a release that has one service. The others use the controllers at `bootstrapServers`. */
export function onlyService(service: string, bootstrapServers: string[]) {
  const switches = Object.keys(imageOfService).map((each) => [each, { enabled: each === service }]);
  return { ...Object.fromEntries(switches), ...(service !== 'controller' && { quorum: { bootstrapServers } }) };
}

/** Values that together reach every branch of the templates that needs no custom resource. */
export const variants = {
  default: {},
  insecure: { security: { enabled: false }, cli: { enabled: true } },
  'node ports': { cli: { enabled: true }, broker: { external: { enabled: true, type: 'NodePort', host: '10.1.2.3' } } },
  'load balancers': {
    gateway: { service: { type: 'LoadBalancer', annotations: { internal: 'true' } } },
    broker: {
      external: {
        enabled: true,
        host: 'broker-{id}.example.com',
        annotations: { hostname: 'broker-{id}.example.com' },
        loadBalancerSourceRanges: ['10.0.0.0/8'],
      },
    },
  },
  'four brokers per node': { broker: { replicas: 12, maxPerNode: 4 } },
  'own spread and a limit': {
    broker: {
      maxPerNode: 1,
      config: { 'broker.machine.id': '${env:HYPERVISOR}' },
      topologySpreadConstraints: [
        { topologyKey: 'topology.kubernetes.io/zone', maxSkew: 2, whenUnsatisfiable: 'DoNotSchedule' },
      ],
    },
  },
  customized: {
    imageRegistry: 'registry.example.com/milena',
    imagePullSecrets: [{ name: 'registry' }],
    broker: {
      config: { 'broker.rack': 'a', 'log.segment.bytes': 1073741824, 'ssl.principal.mapping.rules': 'RULE:(\\w+)/$1/' },
      scaling: { adminServer: 'gateway.example.com:9644', decommissionOptions: ['--throttle=1000'] },
      storage: { className: 'fast' },
      env: [{ name: 'MILENA_LOG_LEVEL', value: 'debug' }],
      podAnnotations: { team: 'streams' },
      nodeSelector: { 'topology.kubernetes.io/zone': 'a' },
      tolerations: [{ key: 'dedicated', operator: 'Exists' }],
      topologySpreadConstraints: [],
    },
  },
  ...Object.fromEntries(
    Object.keys(imageOfService).map((service) => [
      `only ${service}`,
      onlyService(service, ['quorum.example.com:9093']),
    ]),
  ),
};

/** The manifests of the release `milena` in the namespace `kafka`, as YAML. Rejects with Helm's error. */
export async function renderChart(values: object, directory = chart) {
  const args = ['template', 'milena', directory, '--namespace', 'kafka', '--kube-version', '1.34.3', '--values', '-'];
  return (await run(helm(), args, { input: JSON.stringify(values) })).stdout;
}
