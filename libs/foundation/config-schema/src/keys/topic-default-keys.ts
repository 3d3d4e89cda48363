import type { KeyTable } from '../key-definition';
import { TOPIC_KEYS } from './topic-keys';

/** Broker configs that only provide the default of a topic config, and accept the same values. */
export const TOPIC_DEFAULT_KEYS = {
  'compression.gzip.level': defaultOf('compression.gzip.level'),
  'compression.lz4.level': defaultOf('compression.lz4.level'),
  'compression.zstd.level': defaultOf('compression.zstd.level'),
  'log.cleaner.delete.retention.ms': defaultOf('delete.retention.ms'),
  'log.cleaner.max.compaction.lag.ms': defaultOf('max.compaction.lag.ms'),
  'log.cleaner.min.cleanable.ratio': defaultOf('min.cleanable.dirty.ratio'),
  'log.cleaner.min.compaction.lag.ms': defaultOf('min.compaction.lag.ms'),
  'log.local.retention.bytes': defaultOf('local.retention.bytes'),
  'log.local.retention.ms': defaultOf('local.retention.ms'),
  'log.preallocate': defaultOf('preallocate'),
  'log.remote.copy.lag.bytes': defaultOf('remote.copy.lag.bytes'),
  'log.remote.copy.lag.ms': defaultOf('remote.copy.lag.ms'),
  'log.remote.upload.interval.ms': defaultOf('remote.upload.interval.ms'),
  'max.decompressed.message.bytes': defaultOf('max.decompressed.message.bytes'),
} satisfies KeyTable;

function defaultOf<Key extends keyof typeof TOPIC_KEYS>(key: Key) {
  const doc = `${TOPIC_KEYS[key].doc} Default for the topic config ${key}.`;
  return { ...TOPIC_KEYS[key], scope: 'broker' as const, doc };
}
