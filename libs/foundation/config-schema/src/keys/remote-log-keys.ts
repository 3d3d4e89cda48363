import { LONG_MAX_TEXT } from '@milena/model';
import { idleKeys } from '../idle-keys';
import type { KeyTable } from '../key-definition';

const STATIC = { scope: 'broker', update: 'read-only' } as const;
const DYNAMIC = { scope: 'broker', update: 'cluster-wide' } as const;
const OWN = { ...STATIC, differs: 'Not a Kafka config. Kafka needs a plugin for an object store.' } as const;
const BACKUP = { ...STATIC, differs: 'Not a Kafka config. Kafka has no backup and restore.' } as const;
const STORE_URL = {
  pattern: /^(s3:\/\/[^\s/@:?#]+(\/[^\s?#]*)?|file:\/\/\/[^?#]+)$/,
  text: 'a URL of the form s3://BUCKET/PREFIX or file:///DIRECTORY',
};

const STORE_KEYS = {
  'remote.log.storage.system.enable': {
    ...STATIC,
    type: 'boolean',
    default: 'false',
    doc: 'Whether the broker supports tiered storage, with the object store at remote.log.storage.url. A topic can be tiered only if every broker sets it.',
    differs: "Controllers ignore the config, and use the brokers' values.",
  },
  'remote.log.storage.url': {
    ...OWN,
    type: 'string',
    form: STORE_URL,
    doc: 'Location of the object store for tiered storage: `s3://BUCKET/PREFIX`, or `file:///DIRECTORY` for a directory that all brokers share. All brokers of a cluster need the same value, and no other cluster may use it.',
  },
  'remote.log.storage.s3.endpoint': {
    ...OWN,
    type: 'string',
    form: { pattern: /^https?:\/\/[^\s/@?#]+(\/[^\s?#]*)?$/, text: 'an http or https URL without credentials' },
    doc: "URL of an S3-compatible service. If it is not set, the broker uses Amazon S3's endpoint for the region.",
  },
  'remote.log.storage.s3.region': {
    ...OWN,
    type: 'string',
    doc: "Region of the S3 bucket. If it is not set, the broker uses the AWS SDK's sources, such as the environment variable AWS_REGION. If S3 names another region for a bucket, such as that of a restore, the broker uses that one.",
  },
  'remote.log.storage.s3.path.style': {
    ...OWN,
    type: 'boolean',
    doc: 'Whether S3 requests have the bucket in their path instead of their host name. If it is not set, they have it in the path if remote.log.storage.s3.endpoint is set.',
  },
  'remote.log.storage.s3.ca.location': {
    ...OWN,
    type: 'string',
    doc: "Path of a PEM file with the certificates of the certificate authorities (CAs) that the broker trusts for S3, in place of Node's built-in ones.",
  },
  'remote.log.storage.read.only': {
    ...OWN,
    type: 'boolean',
    default: 'false',
    doc: "Whether the broker only reads the object store. It then writes and deletes no object, makes no backup, and applies no retention to partitions with a remote log. Set it on all brokers of a copy of a cluster that uses the original's store.",
  },
  'remote.log.storage.retry.timeout.ms': {
    ...OWN,
    type: 'int',
    default: '60000',
    min: 0,
    unit: 'milliseconds',
    doc: 'Time in milliseconds for which an upload, a cleanup, a backup or a restore repeats a request that the object store has throttled or failed, with a growing backoff. 0 repeats no request.',
  },
  'remote.log.storage.timeout.ms': {
    ...OWN,
    type: 'int',
    default: '30000',
    min: 1,
    unit: 'milliseconds',
    doc: 'Time in milliseconds after which a request to the object store fails if it makes no progress. A download must receive 256 KiB within this time, and an upload must send up to 1 MiB. A copy inside the store gets ten times as long.',
  },
} as const satisfies KeyTable;

const MANAGER_KEYS = {
  'remote.log.manager.task.interval.ms': {
    ...STATIC,
    type: 'long',
    default: '30000',
    min: 1,
    unit: 'milliseconds',
    doc: "Interval in milliseconds at which the broker looks for quiet partitions and expired remote segments, deletes objects, checks the owner of the object store, and writes the cluster's heartbeat there (at least every 30 seconds). It is also the longest backoff after a failure. An upload begins when its segment closes, and is spread over at most half of this time.",
  },
  'remote.log.manager.copier.thread.pool.size': {
    ...DYNAMIC,
    type: 'int',
    default: '10',
    min: 1,
    doc: 'Maximum number of segments that the broker uploads at the same time.',
    differs: 'The value limits concurrent uploads, which need no threads.',
  },
  'remote.log.manager.copy.max.bytes.per.second': {
    ...DYNAMIC,
    type: 'long',
    default: LONG_MAX_TEXT,
    min: 1,
    doc: 'Maximum bytes per second that the broker uploads to the object store, for all partitions together (KIP-956). The default sets no limit.',
  },
  'remote.log.manager.expiration.thread.pool.size': {
    ...DYNAMIC,
    type: 'int',
    default: '10',
    min: 1,
    doc: 'Maximum number of partitions whose expired or unreferenced objects the broker deletes at the same time.',
    differs: 'The value limits concurrent deletions, which need no threads.',
  },
  'remote.log.delete.delay.ms': {
    ...OWN,
    type: 'long',
    default: '60000',
    min: 0,
    unit: 'milliseconds',
    doc: 'Time in milliseconds that the broker waits before it deletes objects that are no longer part of a remote log, so that reads in flight can finish.',
  },
  'remote.log.unexplained.retention.ms': {
    ...OWN,
    update: 'cluster-wide',
    type: 'long',
    default: '604800000',
    min: 0,
    also: -1,
    unit: 'milliseconds',
    doc: 'Time in milliseconds for which the broker retains a remote segment that no manifest refers to, if it cannot prove that its records were deleted or exist elsewhere. The time counts from when a leader first finds the segment. -1 retains it for ever.',
  },
  'follower.fetch.last.tiered.offset.enable': {
    ...DYNAMIC,
    type: 'boolean',
    default: 'false',
    doc: "Whether an empty replica of a tiered partition starts at the end of the remote log, and so copies only the records that are not uploaded yet (KIP-1023). Otherwise it copies the records that are on the leader's disk.",
  },
} as const satisfies KeyTable;

const READER_KEYS = {
  'remote.fetch.max.wait.ms': {
    ...DYNAMIC,
    type: 'int',
    default: '500',
    min: 1,
    unit: 'milliseconds',
    doc: 'Maximum time in milliseconds for which a fetch waits for records from the object store. The download continues afterwards, for the next fetch.',
  },
  'remote.list.offsets.request.timeout.ms': {
    ...DYNAMIC,
    type: 'long',
    default: '30000',
    min: 1,
    unit: 'milliseconds',
    doc: 'Maximum time in milliseconds for which a lookup of an offset by timestamp waits for the object store, if the request has no timeout of its own (KIP-1075).',
  },
  'remote.log.cache.bytes': {
    ...OWN,
    type: 'long',
    default: '134217728',
    min: 1_048_576,
    unit: 'bytes',
    doc: 'Maximum size in bytes of the in-memory cache of records that the broker has downloaded from the object store.',
  },
  'remote.log.index.file.cache.total.size.bytes': {
    ...DYNAMIC,
    type: 'long',
    default: '1073741824',
    min: 1,
    unit: 'bytes',
    doc: 'Maximum size in bytes of the cache of indexes and manifests that the broker has downloaded from the object store.',
    differs: 'The cache is in memory, not on disk, and takes at most a quarter of remote.log.cache.bytes.',
  },
  'remote.log.manager.fetch.max.bytes.per.second': {
    ...DYNAMIC,
    type: 'long',
    default: LONG_MAX_TEXT,
    min: 1,
    doc: 'Maximum bytes per second that the broker downloads from the object store for consumers, for all partitions together (KIP-956). The default sets no limit.',
  },
  'remote.log.reader.max.pending.tasks': {
    ...STATIC,
    type: 'int',
    default: '100',
    min: 1,
    doc: 'Maximum number of downloads that wait because remote.log.reader.threads are in flight. Beyond the limit, a partition may have only one download: further fetches wait, and further lookups by timestamp fail with a retriable error.',
  },
  'remote.log.reader.threads': {
    ...DYNAMIC,
    type: 'int',
    default: '10',
    min: 1,
    doc: 'Maximum number of downloads from the object store that the broker has in flight for consumers. A small segment and its index count as one download.',
    differs: 'The value limits concurrent downloads, which need no threads.',
  },
} as const satisfies KeyTable;

const BACKUP_KEYS = {
  'remote.log.backup.interval.ms': {
    ...BACKUP,
    type: 'long',
    default: '300000',
    min: 1,
    also: -1,
    unit: 'milliseconds',
    doc: 'Interval in milliseconds at which brokers with tiered storage make a recovery point: the metadata, the group offsets, and the records of tiered and compacted topics. A restore loses at most this time, plus the time that a point takes. -1 disables the backup.',
  },
  'remote.log.backup.retention.ms': {
    ...BACKUP,
    type: 'long',
    default: '86400000',
    min: 0,
    unit: 'milliseconds',
    doc: 'Time in milliseconds for which earlier recovery points and the objects of deleted topics stay in the object store, for `milena topic restore`. The newest two points always stay.',
  },
  'remote.log.backup.encryption.key': {
    ...BACKUP,
    type: 'password',
    sensitive: true,
    doc: 'Secret with which brokers encrypt the backup in the object store, and decrypt it for `milena restore`. All brokers need the same value.',
  },
  'remote.log.backup.encryption.old.key': {
    ...BACKUP,
    type: 'password',
    sensitive: true,
    doc: 'The former remote.log.backup.encryption.key, with which brokers read the recovery points from before a change of the key. Remove it when those have expired.',
  },
  'remote.log.restore.url': {
    ...BACKUP,
    type: 'string',
    form: STORE_URL,
    doc: 'The remote.log.storage.url of the cluster that `milena restore` restores into this one.',
  },
} as const satisfies KeyTable;

/** Broker configs for tiered storage (KIP-405), and for the backup that uses the same object store. */
export const REMOTE_LOG_KEYS = {
  ...STORE_KEYS,
  ...MANAGER_KEYS,
  ...READER_KEYS,
  ...BACKUP_KEYS,
  ...idleKeys('Milena loads no tiered storage plugins; it uses the object store at remote.log.storage.url.', {
    'remote.log.storage.manager.class.name': { type: 'string' },
    'remote.log.storage.manager.class.path': { type: 'string' },
    'remote.log.storage.manager.impl.prefix': { type: 'string', default: 'rsm.config.' },
  }),
  ...idleKeys('Milena stores the metadata of remote segments in the metadata log and in the object store.', {
    'remote.log.metadata.custom.metadata.max.bytes': { type: 'int', default: '128' },
    'remote.log.metadata.manager.class.name': {
      type: 'string',
      default: 'org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager',
    },
    'remote.log.metadata.manager.class.path': { type: 'string' },
    'remote.log.metadata.manager.impl.prefix': { type: 'string', default: 'rlmm.config.' },
    'remote.log.metadata.manager.listener.name': { type: 'string' },
  }),
  ...idleKeys('Followers learn the end of the remote log from the metadata log, and need no threads for it.', {
    'remote.log.manager.follower.thread.pool.size': { type: 'int', default: '2', min: 1, update: 'cluster-wide' },
    'remote.log.manager.thread.pool.size': { type: 'int', default: '2' },
  }),
  ...idleKeys('Milena limits the rates of uploads and downloads without sample windows.', {
    'remote.log.manager.copy.quota.window.num': { type: 'int', default: '11' },
    'remote.log.manager.copy.quota.window.size.seconds': { type: 'int', default: '1' },
    'remote.log.manager.fetch.quota.window.num': { type: 'int', default: '11' },
    'remote.log.manager.fetch.quota.window.size.seconds': { type: 'int', default: '1' },
  }),
} as const;
