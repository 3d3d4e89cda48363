import type { MetadataImage } from '@milena/metadata';
import type { BrokerNode } from '../nodes/broker-node';

/** Describes a broker that is down or a replica that is not in sync; undefined if there is none. */
export function findUnhealthy(brokers: readonly BrokerNode[], image: MetadataImage): string | undefined {
  const down = brokers.find(({ isHealthy }) => !isHealthy);
  if (down !== undefined) return `${down.host} was not back`;
  for (const topic of image.topics()) {
    const isInSync = [...topic.partitions()].every(({ isr, replicas }) => isr.length === replicas.length);
    if (!isInSync) return `not every replica of ${topic.name} was in sync`;
  }
  return undefined;
}
