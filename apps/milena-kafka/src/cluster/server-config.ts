import { environmentEntries, isDeploymentKey, withoutForeignVariables, resolveConfigVariables } from '@milena/config';
import {
  DEVELOPMENT_DEFAULTS,
  problemText,
  resolveServerConfig,
  type ConfigEntry,
  type ServerConfig,
} from '@milena/config-schema';
import type { Config, KafkaOptions } from '../api/options';
import { PASSWORD_MECHANISMS } from '../security/client-listener';
import type { SecurityOptions } from '../security/security-options';

/** The principal of the handle's own requests, which is a super user. No client can authenticate with this type. */
export const PROBE_PRINCIPAL = 'Test:milena-kafka';

/** The development defaults, plus short intervals so that KIP-848 group members also learn of changes quickly. */
const FAST_GROUP_DEFAULTS = {
  ...DEVELOPMENT_DEFAULTS,
  'group.consumer.heartbeat.interval.ms': 500,
  'group.consumer.min.heartbeat.interval.ms': 500,
  'group.consumer.assignment.interval.ms': 0,
};

/** Configuration for a small cluster that runs its periodic tasks (compaction, expiration) frequently. */
function smallCluster(brokers: number): Config {
  const internal = ['offsets.topic', 'transaction.state.log', 'share.coordinator.state.topic'];
  const replicationFactor = Math.min(3, brokers);
  return {
    ...Object.fromEntries(internal.map((topic) => [`${topic}.num.partitions`, brokers])),
    ...Object.fromEntries(internal.map((topic) => [`${topic}.replication.factor`, replicationFactor])),
    'transaction.state.log.min.isr': 1,
    'share.coordinator.state.topic.min.isr': 1,
    'auto.leader.rebalance.enable': false,
    'metadata.max.idle.interval.ms': 0,
    // Disable fetch sessions: an incremental fetch names no topic, so a fault could not be matched against it.
    'max.incremental.fetch.session.cache.slots': 0,
    'replica.fetch.wait.max.ms': 100,
    'max.connections.per.ip': 10_000,
    'log.segment.bytes': 16 * 2 ** 20,
    'log.segment.delete.delay.ms': 0,
    'log.cleaner.dedupe.buffer.size': 4 * 2 ** 20,
    'log.cleaner.backoff.ms': 500,
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': 500,
  };
}

function entriesOf(config: Config): readonly ConfigEntry[] {
  const origin = { source: 'command line', place: 'config' } as const;
  return Object.entries(config).map(([key, value]) => ({ key, text: String(value), origin }));
}

/** Builds the configuration of a node. Throws an error that lists all configuration problems. */
export function serverConfig(options: KafkaOptions, security: SecurityOptions, nodeId: number): ServerConfig {
  const { brokers = 1, config = {}, env = {}, developmentDefaults = true } = options;
  const own = Object.keys(config).filter(isDeploymentKey);
  if (own.length > 0)
    throw new Error(
      `config: ${own.join(', ')} cannot be set here; see the options firstBrokerId, port, host, advertisedHost, dataDir, tls and acls`,
    );
  const variables = Object.fromEntries(Object.entries(env).map(([name, value]) => [name, String(value)]));
  const entries = [
    ...entriesOf({ ...smallCluster(brokers), ...(developmentDefaults && FAST_GROUP_DEFAULTS) }),
    ...environmentEntries(withoutForeignVariables(variables)),
    ...entriesOf({
      ...(security.hasPasswords && { 'sasl.enabled.mechanisms': PASSWORD_MECHANISMS.join(',') }),
      ...config,
      ...(security.acls !== undefined && {
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': [config['super.users'] ?? [], PROBE_PRINCIPAL].flat().join(';'),
      }),
      'process.roles': 'broker,controller',
      'node.id': nodeId,
      'controller.listener.names': 'CONTROLLER',
    }),
  ];
  const provided = resolveConfigVariables(entries, variables);
  const resolved = provided.ok ? resolveServerConfig(provided.entries) : provided;
  if (!resolved.ok) throw new Error(resolved.problems.map(problemText).join('\n'));
  if (resolved.config.boolean('remote.log.storage.system.enable'))
    throw new Error('config: remote.log.storage.system.enable must be false; milena-kafka has no tiered storage');
  return resolved.config;
}
