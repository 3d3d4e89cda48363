import type { KeyTable } from '../key-definition';

const TOPIC = { scope: 'topic', update: 'cluster-wide' } as const;

/** Topic configs for tiered storage (KIP-405). `tieredRetentionError` has the rules that relate them to each other. */
export const TOPIC_REMOTE_LOG_KEYS = {
  'local.retention.bytes': {
    ...TOPIC,
    type: 'long',
    default: '-2',
    min: -2,
    unit: 'bytes',
    doc: "Size in bytes to retain on the broker's disk per partition of a tiered topic. A segment is deleted from the disk only after it has been uploaded. -2 uses retention.bytes, and -1 sets no size limit.",
  },
  'local.retention.ms': {
    ...TOPIC,
    type: 'long',
    default: '-2',
    min: -2,
    unit: 'milliseconds',
    doc: "Time in milliseconds to retain the records of a tiered topic on the broker's disk. A segment is deleted from the disk only after it has been uploaded. -2 uses retention.ms, and -1 sets no time limit.",
  },
  'remote.copy.lag.bytes': {
    ...TOPIC,
    type: 'long',
    default: '-1',
    min: -1,
    unit: 'bytes',
    doc: 'Bytes of newer records at which a closed segment is uploaded, unless remote.copy.lag.ms is reached first (KIP-1241). 0 uploads it at once, and -1 uses the local retention size.',
  },
  'remote.copy.lag.ms': {
    ...TOPIC,
    type: 'long',
    default: '0',
    min: -1,
    unit: 'milliseconds',
    doc: 'Age in milliseconds, by its largest record timestamp, at which a closed segment is uploaded, unless remote.copy.lag.bytes is reached first (KIP-1241). 0 uploads it at once, and -1 uses the local retention time.',
  },
  'remote.log.copy.disable': {
    ...TOPIC,
    type: 'boolean',
    default: 'false',
    doc: 'Whether the leaders of a tiered topic stop uploading. Uploaded records stay readable until retention deletes them (KIP-950).',
    differs: 'It also excludes the records of a compacted topic from the backup.',
  },
  'remote.log.delete.on.disable': {
    ...TOPIC,
    type: 'boolean',
    default: 'false',
    doc: "Whether remote.storage.enable may be changed to false, which deletes the topic's objects, and with them all records that are no longer on the brokers' disks (KIP-950).",
  },
  'remote.log.restore.in.progress': {
    ...TOPIC,
    type: 'boolean',
    default: 'false',
    doc: 'Whether a restore is filling this compacted topic. Clients get a retriable error meanwhile. The restore sets and removes the config.',
    differs: 'Not a Kafka config. DescribeConfigs of a topic lists it only if the topic sets it.',
  },
  'remote.log.restore.retention.paused': {
    ...TOPIC,
    type: 'boolean',
    default: 'false',
    doc: 'Whether retention.ms and retention.bytes delete nothing of this topic. A restore sets the config if they would at once delete restored records. Delete it to resume retention.',
    differs: 'Not a Kafka config. DescribeConfigs of a topic lists it only if the topic sets it.',
  },
  'remote.storage.enable': {
    ...TOPIC,
    type: 'boolean',
    default: 'false',
    doc: 'Whether the topic is tiered: its leaders upload closed segments to the object store, so that brokers can delete them from their disks. Requires remote.log.storage.system.enable on every broker, and a topic that is not compacted.',
  },
  'remote.upload.interval.ms': {
    ...TOPIC,
    type: 'long',
    default: '3600000',
    min: 1,
    also: -1,
    unit: 'milliseconds',
    doc: 'Time in milliseconds after which the leader of a tiered partition rolls an active segment that has records, so that a quiet partition is uploaded too. -1 rolls only by segment.bytes and segment.ms.',
    differs: 'Not a Kafka config. DescribeConfigs of a topic lists it only if the topic sets it.',
  },
} as const satisfies KeyTable;
