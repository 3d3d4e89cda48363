import type { TimestampType } from '@milena/record-batch';

/**
 * The topic configs that apply to a partition log, named after Kafka's keys. `retentionMs` and `retentionBytes` are
 * undefined for no limit.
 */
export interface LogConfig {
  /** `segment.bytes`: the log rolls before the active segment would exceed this size. */
  readonly segmentBytes: number;
  /**
   * `segment.ms`: the log rolls this long after the first record of the active segment, measured by record timestamps.
   */
  readonly segmentMs: number;
  /**
   * `segment.jitter.ms`: the maximum jitter subtracted from `segmentMs`. It differs per segment, so that logs do not
   * all roll at once.
   */
  readonly segmentJitterMs: number;
  /** `segment.index.bytes`: the maximum size of an index file. The log rolls when an index is full. */
  readonly segmentIndexBytes: number;
  /** `index.interval.bytes`: the minimum number of log bytes between two index entries. */
  readonly indexIntervalBytes: number;
  /** `message.timestamp.type`: with LogAppendTime, the leader sets the timestamp of each batch. */
  readonly timestampType: TimestampType;
  /** `retention.ms`: a segment is deleted when its newest record is older than this. */
  readonly retentionMs: number | undefined;
  /** `retention.bytes`: the oldest segments are deleted as long as the remaining log is at least this large. */
  readonly retentionBytes: number | undefined;
  /**
   * `producer.id.expiration.ms`: the state of an idempotent producer expires after it has not written for this long.
   */
  readonly producerIdExpirationMs: number;
  /** `log.tail.ms`: for how long appended records are assumed to be in the page cache. */
  readonly tailMs: number;
  /** `log.tail.bytes`: how many of the last appended bytes are assumed to be in the page cache. */
  readonly tailBytes: number;
  /** `log.trusted.cache.ms`: for how long written or verified records may come from the page cache unverified. */
  readonly trustedCacheMs: number;
}

/** The log config with Kafka's default values. */
export const DEFAULT_LOG_CONFIG: LogConfig = {
  segmentBytes: 1024 * 1024 * 1024,
  segmentMs: 7 * 24 * 3_600_000,
  segmentJitterMs: 0,
  segmentIndexBytes: 10 * 1024 * 1024,
  indexIntervalBytes: 4096,
  timestampType: 'CreateTime',
  retentionMs: 7 * 24 * 3_600_000,
  retentionBytes: undefined,
  producerIdExpirationMs: 24 * 3_600_000,
  tailMs: 10_000,
  tailBytes: 64 * 1024 * 1024,
  trustedCacheMs: 300_000,
};
