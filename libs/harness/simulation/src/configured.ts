import type { MetadataImage } from '@milena/metadata';

/** Returns a topic's value of a config key, or else the cluster-wide default. */
export function configured(image: MetadataImage, topicName: string, key: string): string | undefined {
  return (
    image.configValue({ type: 'TOPIC', name: topicName }, key) ?? image.configValue({ type: 'BROKER', name: '' }, key)
  );
}

/** Returns a topic's `min.insync.replicas`; 1, Kafka's default, if it is not set. */
export function configuredMinIsr(image: MetadataImage, topicName: string): number {
  return Number(configured(image, topicName, 'min.insync.replicas') ?? 1);
}
