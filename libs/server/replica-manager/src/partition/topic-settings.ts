import {
  layeredServerConfig,
  resolveTopicConfig,
  type ServerConfig,
  type ServerConfigLayers,
  type TopicConfig,
} from '@milena/config-schema';
import type { LogConfig } from '@milena/log-store';
import type { MetadataImage } from '@milena/metadata';
import type { Compression } from '@milena/record-batch';

/** What the records of a compressed batch may come to in any topic that does not say less. */
const RECORDS_BYTES_MIN = 64 * 1024 * 1024;
/** The same, as a multiple of `max.message.bytes`. */
const RECORDS_RATIO = 8;

/** What a partition needs of its topic's configuration. Numbers beyond 2^53 are saturated, so Long.MAX means never. */
export interface TopicSettings {
  readonly log: LogConfig;
  readonly minInsyncReplicas: number;
  readonly messageBytesMax: number;
  /** What the records of a compressed batch may come to. */
  readonly recordsBytesMax: number;
  /** Whether old records of a key give way to newer ones, so that each must have one. */
  readonly isCompacted: boolean;
  readonly compaction: CompactionSettings;
  /** How batches are stored; `producer` keeps them as they come. */
  readonly compression: TopicCompression;
  readonly timestampBeforeMaxMs: number;
  readonly timestampAfterMaxMs: number;
  /** Unsynced records that demand a sync before the next acknowledgement; 1 syncs before every one. */
  readonly flushMessages: number;
  /** Longest time a record stays unsynced. */
  readonly flushMs: number;
  /** How long the files of a deleted partition stay. */
  readonly fileDeleteDelayMs: number;
}

/** When a compacted topic is compacted. */
export interface CompactionSettings {
  /** `min.cleanable.dirty.ratio`: share of the bytes that were never compacted above which it is worth while. */
  readonly minDirtyRatio: number;
  /** `min.compaction.lag.ms` and `max.compaction.lag.ms`: how long a record stays uncompacted. */
  readonly minLagMs: number;
  readonly maxLagMs: number;
  /** How long tombstones stay. */
  readonly deleteRetentionMs: number;
}

/** `compression.type` of a topic, with the level of its codec; undefined for the codec's usual one. */
export interface TopicCompression {
  readonly type: Compression | 'producer';
  readonly level: number | undefined;
}

/** The settings of a topic: its own configuration over the broker's over the defaults. */
export function topicSettings(image: MetadataImage, topic: string, layers: ServerConfigLayers): TopicSettings {
  const server = layeredServerConfig(layers);
  const config = resolveTopicConfig(image.config({ type: 'TOPIC', name: topic }), server);
  return {
    log: logConfig(config, server),
    minInsyncReplicas: config.number('min.insync.replicas'),
    messageBytesMax: config.number('max.message.bytes'),
    recordsBytesMax: recordsBytesMax(config),
    isCompacted: config.list('cleanup.policy').includes('compact'),
    compaction: {
      minDirtyRatio: config.number('min.cleanable.dirty.ratio'),
      minLagMs: config.number('min.compaction.lag.ms'),
      maxLagMs: config.number('max.compaction.lag.ms'),
      deleteRetentionMs: config.number('delete.retention.ms'),
    },
    compression: topicCompression(config),
    timestampBeforeMaxMs: config.number('message.timestamp.before.max.ms'),
    timestampAfterMaxMs: config.number('message.timestamp.after.max.ms'),
    flushMessages: config.number('flush.messages'),
    flushMs: config.number('flush.ms'),
    fileDeleteDelayMs: config.number('file.delete.delay.ms'),
  };
}

/** Few bytes can unfold to any amount; Kafka's default of 2 GiB would be no limit. */
function recordsBytesMax(config: TopicConfig): number {
  const bearable = Math.max(RECORDS_BYTES_MIN, RECORDS_RATIO * config.number('max.message.bytes'));
  return Math.min(config.number('max.decompressed.message.bytes'), bearable);
}

function topicCompression(config: TopicConfig): TopicCompression {
  const type = config.string('compression.type');
  switch (type) {
    case 'gzip':
      return { type, level: config.number('compression.gzip.level') };
    case 'zstd':
      return { type, level: config.number('compression.zstd.level') };
    case 'lz4':
    case 'snappy':
      return { type, level: undefined };
    case 'uncompressed':
      return { type: 'none', level: undefined };
    default:
      return { type: 'producer', level: undefined };
  }
}

function logConfig(config: TopicConfig, server: ServerConfig): LogConfig {
  const policy = config.list('cleanup.policy');
  const isDeleted = policy.includes('delete');
  // Only closed segments are compacted.
  const segmentMsMax = policy.includes('compact') ? config.number('max.compaction.lag.ms') : Infinity;
  return {
    segmentBytes: config.number('segment.bytes'),
    segmentMs: Math.min(config.number('segment.ms'), segmentMsMax),
    segmentJitterMs: config.number('segment.jitter.ms'),
    segmentIndexBytes: config.number('segment.index.bytes'),
    indexIntervalBytes: config.number('index.interval.bytes'),
    timestampType: config.string('message.timestamp.type') === 'LogAppendTime' ? 'LogAppendTime' : 'CreateTime',
    retentionMs: isDeleted ? unlessUnlimited(config.number('retention.ms')) : undefined,
    retentionBytes: isDeleted ? unlessUnlimited(config.number('retention.bytes')) : undefined,
    producerIdExpirationMs: server.number('producer.id.expiration.ms'),
  };
}

function unlessUnlimited(value: number): number | undefined {
  return value < 0 ? undefined : value;
}
