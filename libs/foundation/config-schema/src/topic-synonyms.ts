import type { SERVER_KEYS, TOPIC_KEYS } from './config-tables';

/**
 * A broker config that provides the default of a topic config. `factor` converts its unit to that of the topic config.
 */
export interface TopicSynonym {
  readonly key: keyof typeof SERVER_KEYS;
  readonly factor: number;
}

const HOUR_MS = 3_600_000;
const MINUTE_MS = 60_000;

/** The broker synonyms of each topic config, in order of precedence (Kafka's ServerTopicConfigSynonyms). */
export const TOPIC_SYNONYMS: Readonly<Partial<Record<keyof typeof TOPIC_KEYS, readonly TopicSynonym[]>>> = {
  'cleanup.policy': [{ key: 'log.cleanup.policy', factor: 1 }],
  'compression.gzip.level': [{ key: 'compression.gzip.level', factor: 1 }],
  'compression.lz4.level': [{ key: 'compression.lz4.level', factor: 1 }],
  'compression.type': [{ key: 'compression.type', factor: 1 }],
  'compression.zstd.level': [{ key: 'compression.zstd.level', factor: 1 }],
  'delete.retention.ms': [{ key: 'log.cleaner.delete.retention.ms', factor: 1 }],
  'file.delete.delay.ms': [{ key: 'log.segment.delete.delay.ms', factor: 1 }],
  'flush.messages': [{ key: 'log.flush.interval.messages', factor: 1 }],
  'flush.ms': [
    { key: 'log.flush.interval.ms', factor: 1 },
    { key: 'log.flush.scheduler.interval.ms', factor: 1 },
  ],
  'index.interval.bytes': [{ key: 'log.index.interval.bytes', factor: 1 }],
  'local.retention.bytes': [{ key: 'log.local.retention.bytes', factor: 1 }],
  'local.retention.ms': [{ key: 'log.local.retention.ms', factor: 1 }],
  'max.compaction.lag.ms': [{ key: 'log.cleaner.max.compaction.lag.ms', factor: 1 }],
  'max.decompressed.message.bytes': [{ key: 'max.decompressed.message.bytes', factor: 1 }],
  'max.message.bytes': [{ key: 'message.max.bytes', factor: 1 }],
  'message.timestamp.after.max.ms': [{ key: 'log.message.timestamp.after.max.ms', factor: 1 }],
  'message.timestamp.before.max.ms': [{ key: 'log.message.timestamp.before.max.ms', factor: 1 }],
  'message.timestamp.type': [{ key: 'log.message.timestamp.type', factor: 1 }],
  'min.cleanable.dirty.ratio': [{ key: 'log.cleaner.min.cleanable.ratio', factor: 1 }],
  'min.compaction.lag.ms': [{ key: 'log.cleaner.min.compaction.lag.ms', factor: 1 }],
  'min.insync.replicas': [{ key: 'min.insync.replicas', factor: 1 }],
  preallocate: [{ key: 'log.preallocate', factor: 1 }],
  'remote.copy.lag.bytes': [{ key: 'log.remote.copy.lag.bytes', factor: 1 }],
  'remote.copy.lag.ms': [{ key: 'log.remote.copy.lag.ms', factor: 1 }],
  'remote.upload.interval.ms': [{ key: 'log.remote.upload.interval.ms', factor: 1 }],
  'retention.bytes': [{ key: 'log.retention.bytes', factor: 1 }],
  'retention.ms': [
    { key: 'log.retention.ms', factor: 1 },
    { key: 'log.retention.minutes', factor: MINUTE_MS },
    { key: 'log.retention.hours', factor: HOUR_MS },
  ],
  'segment.bytes': [{ key: 'log.segment.bytes', factor: 1 }],
  'segment.index.bytes': [{ key: 'log.index.size.max.bytes', factor: 1 }],
  'segment.jitter.ms': [
    { key: 'log.roll.jitter.ms', factor: 1 },
    { key: 'log.roll.jitter.hours', factor: HOUR_MS },
  ],
  'segment.ms': [
    { key: 'log.roll.ms', factor: 1 },
    { key: 'log.roll.hours', factor: HOUR_MS },
  ],
  'unclean.leader.election.enable': [{ key: 'unclean.leader.election.enable', factor: 1 }],
};
