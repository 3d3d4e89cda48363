/**
 * The Nx projects that the cases of each area test. Every case runs the whole product, so the project graph cannot
 * derive these; it adds what they depend on.
 */
export const PROJECTS_OF_AREA: Record<string, string[]> = {
  admin: ['gateway-server', 'milena'],
  adoption: ['adopt-commands'],
  clients: ['kafka-apis', 'kafka-client'],
  console: ['console', 'gateway-process'],
  deployment: ['service-process', 'milena'],
  differential: ['kafka-apis', 'schema-formats', 'schema-registry-server', 'zookeeper-server'],
  docs: [],
  ecosystem: ['group-coordinator', 'transaction-coordinator', 'zookeeper-server'],
  groups: ['groups', 'group-coordinator', 'share-coordinator'],
  'kafka-tests': ['kafka-apis', 'groups', 'controller'],
  migration: ['zookeeper-migration', 'migrate-commands'],
  mirror: ['mirror', 'mirror-coordinator', 'mirror-fetcher'],
  network: ['kafka-listener'],
  observability: ['telemetry'],
  package: ['milena-kafka', 'milena-kafka-python'],
  platforms: ['platform-node'],
  produce: ['replica-manager', 'record-batch'],
  quorum: ['raft', 'raft-driver', 'controller-server'],
  replication: ['controller', 'broker-lifecycle', 'replica-manager'],
  repository: [],
  'schema-registry': ['schema-registry-process', 'schema-registry-server', 'schema-registry-client'],
  security: ['security', 'authentication', 'tls', 'connection-admission', 'audit-log'],
  storage: ['log-store', 'log-scrubber'],
  'tiered-storage': ['remote-log', 'remote-log-manager', 'object-store', 'cluster-backup', 'recovery-points'],
  tracing: ['telemetry', 'rpc'],
  transactions: ['transactions', 'transaction-coordinator'],
  zookeeper: ['zookeeper', 'zookeeper-server', 'zookeeper-sockets'],
  'zookeeper-mode': ['zookeeper-controller-server', 'zookeeper-driver'],
};
