import type { KeyTable } from '../key-definition';

const COMMON = {
  scope: 'broker',
  update: 'cluster-wide',
  differs: 'Not a Kafka config. Kafka has no scrubber.',
} as const;

/** Broker configs for the log scrubber, which finds and repairs corrupt log segments. */
export const LOG_SCRUBBER_KEYS = {
  'log.scrubber.enable': {
    ...COMMON,
    type: 'boolean',
    default: 'true',
    doc: 'Whether the broker scans its closed log segments for corruption in the background, and looks for deleted segment files every five minutes. Corruption that a fetch or `milena topic verify` finds is repaired in either case.',
  },
  'log.scrubber.interval.ms': {
    ...COMMON,
    type: 'long',
    default: '604800000',
    min: 1,
    unit: 'milliseconds',
    doc: 'Time in milliseconds from the start of one background scan of a log directory to the start of the next.',
  },
  'log.scrubber.io.max.bytes.per.second': {
    ...COMMON,
    type: 'long',
    default: '8388608',
    min: 1,
    doc: 'Maximum bytes per second that the background scan reads, in all log directories together. Repairs are not limited.',
  },
  'log.scrubber.repair.backoff.ms': {
    ...COMMON,
    type: 'long',
    default: '10000',
    min: 1,
    unit: 'milliseconds',
    doc: 'Time in milliseconds after which the broker tries again to repair a corrupt range of which no replica had an intact copy. After attempts that read much, it waits as long as the background scan would need for those reads, up to 10 minutes.',
  },
  'log.scrubber.verify.io.max.bytes.per.second': {
    ...COMMON,
    type: 'long',
    default: '67108864',
    min: 1_048_576,
    doc: 'Maximum bytes per second that the broker reads for all runs of `milena topic verify` together.',
  },
} as const satisfies KeyTable;
