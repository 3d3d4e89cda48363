import {
  layeredServerConfig,
  resolveTopicConfig,
  type EffectiveServerConfig,
  type ServerConfigLayers,
  type TopicConfig,
} from '@milena/config-schema';
import type { LogConfig } from '@milena/log-store';
import { isReadOnlyMirror, isTieredTopic, type MetadataImage } from '@milena/metadata';
import type { RecordPart } from '@milena/model';
import { STORED_RECORDS_BYTES_MAX, type Compression } from '@milena/record-batch';
import { ALL_EPOCHS_MIRRORED } from '@milena/replication';
import { throttleSettings, type ThrottleSettings } from './throttle-settings';
import { tieringSettings, type TieringSettings } from './tiering-settings';

/** Lowest built-in limit on the decompressed size of a batch. */
const RECORDS_BYTES_MIN = 64 * 1024 * 1024;
/** Built-in limit on the decompressed size of a batch, as a multiple of `max.message.bytes`. */
const RECORDS_RATIO = 8;

/** The topic configuration that a partition uses. Values above 2^53 are saturated, so Long.MAX_VALUE means never. */
export interface TopicSettings {
  readonly log: LogConfig;
  readonly minInsyncReplicas: number;
  /** `unclean.leader.election.enable`: whether the topic prefers a loss of records to staying offline. */
  readonly allowsUncleanElection: boolean;
  readonly messageBytesMax: number;
  /** Maximum decompressed size of the records in a produced batch. It never applies to stored batches. */
  readonly recordsBytesMax: number;
  /** `max.decompressed.message.bytes`: maximum size of one record in a produced batch that is compressed. */
  readonly decompressedRecordBytesMax: number;
  /** Whether `cleanup.policy` includes `compact`, so that every record must have a key. */
  readonly isCompacted: boolean;
  /** The parts of a produced record that must have a registered schema id. */
  readonly validatedParts: readonly ValidatedPart[];
  readonly compaction: CompactionSettings;
  /** `compression.type`: the codec with which batches are stored. `producer` retains the producer's codec. */
  readonly compression: TopicCompression;
  readonly timestampBeforeMaxMs: number;
  readonly timestampAfterMaxMs: number;
  /** `flush.messages`: number of unsynced records at which an acknowledgement waits for an fsync. 1 means always. */
  readonly flushMessages: number;
  /** `flush.ms`: maximum time for which a record stays unsynced. */
  readonly flushMs: number;
  /** `file.delete.delay.ms`: how long the files of a deleted partition are retained. */
  readonly fileDeleteDelayMs: number;
  readonly throttle: ThrottleSettings;
  /** Undefined unless the topic is tiered. */
  readonly tiering: TieringSettings | undefined;
  /** `remote.log.restore.in.progress`: whether only a restore may use the topic. */
  readonly isRestoring: boolean;
  /** Whether the topic is a mirror, to which only the mirror fetcher writes. */
  readonly isReadOnlyMirror: boolean;
  /** The batches with a lower leader epoch are mirrored. Undefined if the topic has never been a mirror. */
  readonly firstLocalEpoch: number | undefined;
}

export interface CompactionSettings {
  /** Whether the topic is a read-only mirror of a link that does not compact its mirrors. */
  readonly isSuspended: boolean;
  /** `min.cleanable.dirty.ratio`: the fraction of uncompacted bytes above which a log is compacted. */
  readonly minDirtyRatio: number;
  /** `min.compaction.lag.ms`: minimum time for which a record stays uncompacted. `maxLagMs` is the maximum. */
  readonly minLagMs: number;
  readonly maxLagMs: number;
  /** `delete.retention.ms`: how long tombstones are retained. */
  readonly deleteRetentionMs: number;
}

/** A topic's `compression.type` and the compression level. An undefined level means the codec's default. */
export interface TopicCompression {
  readonly type: Compression | 'producer';
  readonly level: number | undefined;
}

/** Resolves a topic's settings. Topic configs override broker configs, which override the defaults. */
export function topicSettings(
  image: MetadataImage,
  topic: string,
  layers: ServerConfigLayers,
  nodeId: number,
): TopicSettings {
  const server = layeredServerConfig(layers);
  const config = resolveTopicConfig(image.config({ type: 'TOPIC', name: topic }), server);
  const topicId = image.topicByName(topic)?.id;
  const mirror = topicId === undefined ? undefined : image.mirrorTopic(topicId);
  const link = mirror && image.mirrorLink(mirror.linkId);
  const isReadOnly = isReadOnlyMirror(mirror);
  const log = logConfig(config, server, isReadOnly);
  return {
    log,
    minInsyncReplicas: config.number('min.insync.replicas'),
    allowsUncleanElection: config.boolean('unclean.leader.election.enable'),
    messageBytesMax: config.number('max.message.bytes'),
    recordsBytesMax: recordsBytesMax(config),
    decompressedRecordBytesMax: config.number('max.decompressed.message.bytes'),
    isCompacted: config.list('cleanup.policy').includes('compact'),
    validatedParts: (['key', 'value'] as const)
      .filter((part) => config.boolean(`confluent.${part}.schema.validation`))
      .map((part) => ({ part, strategy: config.string(`confluent.${part}.subject.name.strategy`) })),
    compaction: {
      isSuspended: isReadOnly && link?.settings.compactsMirrors !== true,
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
    throttle: throttleSettings(config, nodeId),
    tiering: isTieredTopic(image, topic) ? tieringSettings(config, server, log) : undefined,
    isRestoring: config.boolean('remote.log.restore.in.progress'),
    isReadOnlyMirror: isReadOnly,
    firstLocalEpoch: mirror && (mirror.firstWritableEpoch ?? ALL_EPOCHS_MIRRORED),
  };
}

/** Limits the decompressed size to stop decompression bombs. Kafka limits only the size of each record. */
function recordsBytesMax(config: TopicConfig): number {
  const bearable = Math.max(RECORDS_BYTES_MIN, RECORDS_RATIO * config.number('max.message.bytes'));
  return Math.min(STORED_RECORDS_BYTES_MAX, bearable);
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

function logConfig(config: TopicConfig, server: EffectiveServerConfig, isMirror: boolean): LogConfig {
  const policy = config.list('cleanup.policy');
  // The log start offset of a read-only mirror follows that of its source.
  const isDeleted = policy.includes('delete') && !isMirror && !config.boolean('remote.log.restore.retention.paused');
  // The active segment is never compacted, so it must roll within `max.compaction.lag.ms`.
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
    tailMs: server.number('log.tail.ms'),
    tailBytes: server.number('log.tail.bytes'),
    trustedCacheMs: server.number('log.tail.ms') === 0 ? 0 : server.number('log.trusted.cache.ms'),
    producerIdExpirationMs: server.number('producer.id.expiration.ms'),
  };
}

function unlessUnlimited(value: number): number | undefined {
  return value < 0 ? undefined : value;
}

/** The keys or the values of a topic that validates their schema ids. */
export interface ValidatedPart {
  readonly part: RecordPart;
  /** The class name of the subject name strategy. */
  readonly strategy: string;
}
