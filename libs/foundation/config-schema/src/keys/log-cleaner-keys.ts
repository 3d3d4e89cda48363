import type { KeyTable } from '../key-definition';
import { idleKeys } from '../idle-keys';

/** Broker configs for the log cleaner, which compacts logs. */
export const LOG_CLEANER_KEYS = {
  ...idleKeys('the log cleaner reads and writes logs in chunks of a fixed size.', {
    'log.cleaner.io.buffer.size': { type: 'int', default: '524288', min: 0, update: 'cluster-wide' },
  }),
  'log.cleaner.backoff.ms': {
    type: 'long',
    default: '15000',
    min: 0,
    unit: 'milliseconds',
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Time in milliseconds that the log cleaner waits before it checks again when no log needs compaction.',
  },
  'log.cleaner.dedupe.buffer.size': {
    type: 'long',
    default: '134217728',
    min: 1048576,
    unit: 'bytes',
    scope: 'broker',
    update: 'cluster-wide',
    doc: "Total memory in bytes for the log cleaner's key-to-offset maps, divided by log.cleaner.threads. Each record key takes 24 bytes, and one log uses at most 2 GiB. A log with more uncompacted keys than fit is compacted in several passes.",
  },
  'log.cleaner.enable': {
    type: 'boolean',
    default: 'true',
    scope: 'broker',
    update: 'read-only',
    doc: 'Whether the log cleaner runs. If false, topics with cleanup.policy=compact are never compacted and keep growing.',
  },
  'log.cleaner.io.buffer.load.factor': {
    type: 'double',
    default: '0.9',
    scope: 'broker',
    update: 'cluster-wide',
    doc: "Fraction of the log cleaner's deduplication buffer (log.cleaner.dedupe.buffer.size) that may be filled. A higher value fits more keys per pass but slows lookups. With 0 or less, each pass compacts one key.",
  },
  'log.cleaner.io.max.bytes.per.second': {
    type: 'double',
    default: '1.7976931348623157E308',
    unit: 'bytes',
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Limit on the bytes per second that the log cleaner reads and writes, summed over all logs. A negative value sets no limit.',
  },
  'log.cleaner.threads': {
    type: 'int',
    default: '1',
    min: 0,
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Number of logs that the log cleaner compacts concurrently. 0 stops compaction.',
    differs: "Compactions run as concurrent tasks on the broker's event loop, not as threads.",
  },
} as const satisfies KeyTable;
