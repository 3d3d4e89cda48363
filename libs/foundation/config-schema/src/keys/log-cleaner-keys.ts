import type { KeyTable } from '../key-definition';
import { idleKeys } from '../idle-keys';

/** The cleaner that compacts logs. */
export const LOG_CLEANER_KEYS = {
  ...idleKeys('logs are read and written in pieces of a fixed size.', {
    'log.cleaner.io.buffer.size': { type: 'int', default: '524288', min: 0, update: 'cluster-wide' },
  }),
  'log.cleaner.backoff.ms': {
    type: 'long',
    default: '15000',
    min: 0,
    unit: 'milliseconds',
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Time between two looks for logs to compact, while there are none.',
  },
  'log.cleaner.dedupe.buffer.size': {
    type: 'long',
    default: '134217728',
    min: 1048576,
    unit: 'bytes',
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Memory for the keys of the logs that are compacted at one time, 24 bytes a key. A log with more new keys is compacted in several rounds. One log uses at most 2 GiB.',
  },
  'log.cleaner.enable': {
    type: 'boolean',
    default: 'true',
    scope: 'broker',
    update: 'read-only',
    doc: 'Whether topics with cleanup.policy=compact are compacted.',
  },
  'log.cleaner.io.buffer.load.factor': {
    type: 'double',
    default: '0.9',
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Share of log.cleaner.dedupe.buffer.size that may be in use; more holds more keys and takes longer to search. With 0 or less a round compacts one key.',
  },
  'log.cleaner.io.max.bytes.per.second': {
    type: 'double',
    default: '1.7976931348623157E308',
    unit: 'bytes',
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'What compaction may read and write in a second, all logs together. A negative value sets no limit.',
  },
  'log.cleaner.threads': {
    type: 'int',
    default: '1',
    min: 0,
    scope: 'broker',
    update: 'cluster-wide',
    doc: 'Logs that are compacted at one time.',
    differs: 'They take turns on the event loop.',
  },
} as const satisfies KeyTable;
