import { withoutDynamicConfigs, type ServerConfig } from '@milena/config-schema';
import { SUPPORTED_FEATURES, type SupportedFeature } from '@milena/metadata';
import { isLoopbackHost, parseEndpoint } from '@milena/model';

/** The static settings of the controller node that decisions depend on, and the features that it supports. */
export interface ControllerDefaults {
  /** `num.partitions`: the partition count of a topic created without one. */
  readonly partitions: number;
  /** `default.replication.factor`: the replication factor of a topic created without one. */
  readonly replicationFactor: number;
  /** `unclean.leader.election.enable`, unless overridden for the topic or cluster-wide. */
  readonly uncleanLeaderElection: boolean;
  /** `min.insync.replicas`, unless overridden for the topic or cluster-wide. */
  readonly minInsyncReplicas: number;
  /** `delete.topic.enable`. */
  readonly deleteTopicEnable: boolean;
  /** `balance.max.concurrent.moves`. */
  readonly concurrentMovesMax: number;
  /** `auto.replica.balance.enable`. */
  readonly balancesOnJoin: boolean;
  /** The effective `replica.placement.shared.machine.enable`. */
  readonly allowsSharedMachines: boolean;
  /** The feature levels that this node's software version supports. */
  readonly supportedFeatures: readonly SupportedFeature[];
}

/**
 * Reads the controller defaults from a node's configuration. Tests pass `supportedFeatures` to simulate older versions.
 */
export function controllerDefaults(
  server: ServerConfig,
  supportedFeatures: readonly SupportedFeature[] = SUPPORTED_FEATURES,
): ControllerDefaults {
  return {
    partitions: server.number('num.partitions'),
    replicationFactor: server.number('default.replication.factor'),
    uncleanLeaderElection: withoutDynamicConfigs(server).boolean('unclean.leader.election.enable'),
    minInsyncReplicas: withoutDynamicConfigs(server).number('min.insync.replicas'),
    deleteTopicEnable: server.boolean('delete.topic.enable'),
    concurrentMovesMax: server.number('balance.max.concurrent.moves'),
    balancesOnJoin: server.boolean('auto.replica.balance.enable'),
    allowsSharedMachines: server.boolean('replica.placement.shared.machine.enable') ?? isOnOneHost(server),
    supportedFeatures,
  };
}

/**
 * Whether the configuration places all controllers, and all ZooKeeper servers, on this host, as in a development cluster.
 * The registered brokers cannot show this: the first machine of a new production cluster looks the same, and in ZooKeeper
 * mode a machine that is down has no registrations.
 */
function isOnOneHost(server: ServerConfig): boolean {
  const voters = hostsOf(server.list('controller.quorum.voters').map((voter) => voter.replace(/^\d+@/, '')));
  const zookeeper = server.string('zookeeper.connect')?.replace(/\/.*/, '').split(',') ?? [];
  const listeners = [...(server.list('listeners') ?? []), ...(server.list('advertised.listeners') ?? [])];
  const own = hostsOf(['localhost', ...listeners.map((listener) => listener.replace(/^.*:\/\//, ''))]);
  // Unlike the address of a voter, one of these may be a load balancer, unless it is known to be this node's own.
  const isOwnHost = (hosts: ReadonlySet<string>): boolean =>
    hosts.size <= 1 && [...hosts].every((host) => own.has(host));
  return (
    voters.size <= 1 && [server.list('controller.quorum.bootstrap.servers'), zookeeper].map(hostsOf).every(isOwnHost)
  );
}

function hostsOf(addresses: readonly string[]): ReadonlySet<string> {
  const hosts = addresses.map((address) => parseEndpoint(address)?.host ?? address.trim());
  return new Set(hosts.map((host) => (isLoopbackHost(host) ? 'localhost' : host)));
}
