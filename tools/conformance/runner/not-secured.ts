// Why a case does not run on the cluster kind `secured`. `npm run check` requires every case to run on it or to be here.
import type { Case } from './find-cases.ts';

/** Cases by reason. A name that ends in `/` stands for a whole area. */
export const NOT_SECURED = {
  'configures TLS, SASL or ACLs itself': [
    'admin/debug-bundle',
    'admin/health-findings',
    'console/access-control',
    'console/pages',
    'deployment/auto-format',
    'deployment/kubernetes',
    'deployment/production-hosts',
    'mirror/migration-as-documented',
    'mirror/migration-from-open-kafka',
    'mirror/standby-as-documented',
    'observability/dashboards-and-alerts',
    'schema-registry/access-control',
    'security/authentication',
    'security/enable-under-load',
    'security/expensive-replicated-requests',
    'security/expensive-requests',
    'security/long-lived-connections',
    'tiered-storage/compatible-store',
  ],
  'starts no cluster': [
    'deployment/helm-template',
    'docs/site',
    'repository/',
    'security/dependency-audit',
    'tiered-storage/s3-contract',
  ],
  'compares with, or starts from, an Apache Kafka or ZooKeeper that the case configures': [
    'adoption/',
    'differential/',
    'ecosystem/kafka-on-shim',
    'migration/',
  ],
  "runs Apache Kafka's tests, which configure their own clusters": ['kafka-tests/'],
  'needs brokers in ZooKeeper mode': ['zookeeper-mode/'],
  'tests a way to install, start or address a cluster, and brings its own configuration': [
    'admin/operate-by-machine',
    'deployment/cli-profiles',
    'deployment/closed-terminal',
    'deployment/development-image',
    'deployment/docker',
    'deployment/documented-commands',
    'deployment/image-from-sources',
    'deployment/release-archives',
    'deployment/rolling-upgrade',
    'deployment/services-start-alone',
    'deployment/systemd-units',
    'package/',
    'platforms/',
    'stored-data/',
    'ecosystem/testcontainers',
    'mirror/dev-mirror',
    'tiered-storage/dev-banner',
    'tracing/demo-first-screen',
    'tracing/one-command',
  ],
  'tests the source cluster; mirror/migration-as-documented runs the same check on a secured one': ['mirror/preflight'],
  'runs two Milena clusters; mirror/secrets runs the same commands on a secured one': ['mirror/commands'],
  'runs commands of the manual, which are written for plaintext': [
    'admin/manual-grpcurl-lines',
    'clients/concepts-as-documented',
    'quorum/recover-as-documented',
  ],
  'needs nodes with several roles, which `milena dev --secure` does not start': [
    'deployment/restart-check',
    'quorum/static-to-dynamic-voters',
    'replication/combined-leader-failover',
    'replication/combined-nodes-kill-9',
    'storage/corrupt-files',
    'storage/event-loop-system-calls',
    'storage/file-descriptor-limit',
    'storage/frozen-combined-node',
    'storage/frozen-directory-ext4',
    'storage/frozen-directory-on-kafka',
    'storage/frozen-directory-xfs',
    'storage/full-disk',
    'storage/shutdown-with-many-partitions',
  ],
  'puts proxies between the nodes, whose configuration it writes itself': [
    'mirror/failover-across-slow-link',
    'replication/grpc-only-kill-9',
    'replication/slow-links',
  ],
  'puts a proxy without TLS in front of the gateway': ['console/proxy-and-outage'],
  'uses ZooKeeper clients, which cannot authenticate with SCRAM': [
    'admin/metadata-and-znodes',
    'admin/three-callers',
    'admin/tools-agree',
    'observability/prometheus-metrics',
    'observability/traces-in-jaeger',
    'security/expensive-admin-and-zookeeper-requests',
    'security/malformed-input',
    'tracing/idle',
    'tracing/zookeeper-write',
    'zookeeper/',
  ],
  "uses Kafka's TransactionalMessageCopier, which takes no security settings": ['transactions/exactly-once'],
  'runs two clusters at the same time': [
    'console/mirrors',
    'mirror/many-topics-and-groups',
    'tiered-storage/cluster-copy',
    'tiered-storage/shared-prefix',
  ],
  'uses one JVM for several clusters, each of which would have its own credentials': [
    'tiered-storage/applications-after-restore',
  ],
  'measures the traffic between a broker and its object store': ['tiered-storage/large-segments-under-faults'],
  'tests sendfile, which TLS rules out': ['storage/zero-copy'],
  'needs CLUSTER_ACTION, which the user of a secured cluster lacks': ['admin/nodes-configs-and-groups'],
  'needs the canary secrets, which servers with TLS do not get': ['security/secret-leak-detection'],
};

/**
 * Returns a message for each case that neither runs secured nor has a reason, and for each entry that is out of date.
 */
export function findUnexplained(cases: Pick<Case, 'name' | 'kind'>[], reasons: Record<string, string[]>) {
  const nameOf = ({ name }: Pick<Case, 'name'>) => name.split('@')[0]!;
  const secured = new Set(cases.filter(({ kind }) => kind === 'secured').map(nameOf));
  const others = [...new Set(cases.map(nameOf))].filter((name) => !secured.has(name));
  const entries = Object.values(reasons).flat();
  const matches = (entry: string, name: string) => (entry.endsWith('/') ? name.startsWith(entry) : name === entry);
  const missing = others.filter((name) => !entries.some((entry) => matches(entry, name)));
  const stale = entries.filter((entry) => !others.some((name) => matches(entry, name)));
  return [
    ...missing.map((name) => `${name} needs \`secured\` in its \`clusterKinds\`, or a reason here`),
    ...stale.map((entry) => `${entry} runs secured or does not exist; remove it here`),
  ];
}
