import type { EffectiveServerConfig } from '@milena/config-schema';
import type { Platform } from '@milena/platform';
import type { BrokerReplicas, Partition } from '@milena/replica-manager';

/** What the parts of the scrubber share. */
export interface ScrubberContext {
  readonly platform: Platform;
  readonly replicas: Pick<BrokerReplicas, 'hosted' | 'directories' | 'repaired'>;
  /** Returns the broker's current effective configuration. */
  readonly server: () => EffectiveServerConfig;
}

/** Whether a replica is still hosted, and its log directory is online. */
export function isOnline({ replicas }: Pick<ScrubberContext, 'replicas'>, partition: Partition): boolean {
  const hosted = replicas.hosted.byId(partition.topicId, partition.topicPartition.partition);
  return hosted === partition && partition.role !== 'offline';
}
