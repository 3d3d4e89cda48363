import { resolveTopicConfig, type ServerConfig } from '@milena/config-schema';
import {
  isInternalTopic,
  isReadOnlyMirror,
  isTieredTopic,
  type MetadataImage,
  type TopicImage,
} from '@milena/metadata';

/** The config with which a restore creates a compacted topic, until all its records are restored. */
export const RESTORING_KEY = 'remote.log.restore.in.progress';

/** The config with which a restore creates a topic whose retention would at once delete restored records. */
export const RETENTION_PAUSED_KEY = 'remote.log.restore.retention.paused';

/**
 * How a recovery point has the records of a topic.
 * - `tiered`: in the remote logs. `compacted`: in backup segments.
 * - `internal`: the backup has a part of its own for the topic, or a restore does not need it.
 * - `unprotected`: it does not wait for them. `reason` completes "because ".
 */
export type Protection =
  { readonly kind: 'tiered' | 'compacted' | 'internal' } | { readonly kind: 'unprotected'; readonly reason: string };

/** Returns the protection of a topic. `server` is a broker's configuration including the dynamic configs. */
export function topicProtection(image: MetadataImage, { name, id }: TopicImage, server: ServerConfig): Protection {
  if (isInternalTopic(name) || name === server.string('schema.registry.topic')) return { kind: 'internal' };
  const unprotected = (reason: string): Protection => ({ kind: 'unprotected', reason });
  if (isReadOnlyMirror(image.mirrorTopic(id))) return unprotected('it is a read-only mirror');
  const config = resolveTopicConfig(image.config({ type: 'TOPIC', name }), server);
  const isTiered = isTieredTopic(image, name);
  if (!isTiered && !config.list('cleanup.policy').includes('compact'))
    return unprotected('it is neither tiered nor compacted');
  if (config.boolean('remote.log.copy.disable')) return unprotected('remote.log.copy.disable is true');
  if (config.boolean(RESTORING_KEY)) return unprotected('its restore is not complete');
  if (!isTiered) return { kind: 'compacted' };
  const isDelayed = config.number('remote.copy.lag.ms') !== 0 && config.number('remote.copy.lag.bytes') !== 0;
  return isDelayed ? unprotected('remote.copy.lag.ms delays its uploads') : { kind: 'tiered' };
}
