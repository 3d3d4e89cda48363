// The configuration that Milena and Apache Kafka share: that of docs/operate/production-deployment.md, with dedicated
// controllers. All timeouts are the defaults.

const MiB = 1024 * 1024;

/** These make retention, compaction of the internal topics and metadata snapshots happen within minutes. */
const SMALL_FILES = {
  'log.retention.check.interval.ms': 10_000,
  'offsets.topic.segment.bytes': MiB,
  'transaction.state.log.segment.bytes': MiB,
  'share.coordinator.state.topic.segment.bytes': MiB,
  'metadata.log.max.record.bytes.between.snapshots': 64 * 1024,
  'metadata.log.segment.ms': 60_000,
  'metadata.max.retention.ms': 120_000,
};

/**
 * The properties of a node. A gateway or shim needs its listeners in addition.
 * @param {import('./node.mjs').Node} node
 * @param {import('./operator.mjs').Operator} operator
 */
export function nodeProperties(node, operator) {
  const { address } = node.host;
  const everyRole = {
    'process.roles': node.processRole,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': operator.controllers,
    'listener.security.protocol.map':
      'CLIENTS:SASL_SSL,INTERNAL:SSL,CONTROLLER:SSL,GRPC:SASL_SSL,HTTP:SASL_SSL,ZOOKEEPER:SSL,MONITOR:SSL',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': node.keystoreFile,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': operator.credentials.caFile,
    'ssl.principal.mapping.rules': 'RULE:^CN=([^,]*)$/$1/,DEFAULT',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'connections.max.reauth.ms': 3_600_000,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:admin',
  };
  if (node.volume === undefined) return everyRole;
  const withDisk = {
    ...everyRole,
    ...SMALL_FILES,
    'node.id': node.id,
    'log.dirs': node.logDirectory,
    'default.replication.factor': 3,
    'min.insync.replicas': 2,
    'offsets.topic.replication.factor': 3,
    'transaction.state.log.replication.factor': 3,
    'share.coordinator.state.topic.replication.factor': 3,
  };
  if (node.role === 'controller')
    return { ...withDisk, listeners: `CONTROLLER://${address}:9093`, 'controller.quorum.auto.join.enable': true };
  return {
    ...withDisk,
    listeners: `CLIENTS://${address}:9092,INTERNAL://${address}:9094`,
    'inter.broker.listener.name': 'INTERNAL',
  };
}
