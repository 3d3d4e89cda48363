import { withoutDynamicConfigs, type ServerConfig } from '@milena/config-schema';
import { SUPPORTED_FEATURES, type SupportedFeature } from '@milena/metadata';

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
    supportedFeatures,
  };
}
