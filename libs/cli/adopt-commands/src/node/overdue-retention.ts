import { layeredServerConfig, resolveTopicConfig, type ServerConfig } from '@milena/config-schema';
import type { MetadataImage } from '@milena/metadata';

/** Time that Kafka gets, beyond log.retention.check.interval.ms, to delete an expired segment. */
const GRACE_MS = 3_600_000;

/** The oldest segment of a log. All times are in milliseconds since 1970. */
export interface OldestSegment {
  /** The largest record timestamp; negative if the records have none. */
  readonly maxTimestamp: number;
  readonly modifiedMs: number;
  /** When Kafka stopped. */
  readonly stoppedMs: number;
}

/**
 * Returns a topic's new retention.ms if Kafka retained a segment for clearly longer than that. Kafka then ran with other
 * settings than the adoption has read, and Milena would delete the records at its first start.
 */
export function overdueRetention(
  { image, nodeId, server }: { readonly image: MetadataImage; readonly nodeId: number; readonly server: ServerConfig },
  topic: string,
  { maxTimestamp, modifiedMs, stoppedMs }: OldestSegment,
): number | undefined {
  const layered = layeredServerConfig({
    server,
    cluster: image.config({ type: 'BROKER', name: '' }),
    broker: image.config({ type: 'BROKER', name: `${nodeId}` }),
  });
  const config = resolveTopicConfig(image.config({ type: 'TOPIC', name: topic }), layered);
  const retentionMs = config.number('retention.ms');
  if (retentionMs < 0 || !config.list('cleanup.policy').includes('delete')) return undefined;
  // Records with old timestamps may have been written just before the shutdown.
  const expiredMs = Math.max((maxTimestamp < 0 ? modifiedMs : maxTimestamp) + retentionMs, modifiedMs);
  const dueMs = expiredMs + layered.number('log.retention.check.interval.ms') + GRACE_MS;
  return dueMs < stoppedMs ? retentionMs : undefined;
}
