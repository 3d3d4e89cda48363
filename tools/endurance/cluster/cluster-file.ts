// The input of `milena cluster init`, for Milena and for Apache Kafka. All timeouts are the defaults.
import type { Cluster } from './cluster.ts';

const MiB = 1024 * 1024;

/** These make retention, compaction of the internal topics and metadata snapshots happen within minutes. */
const SMALL_FILES = {
  'log.retention.check.interval.ms': 10_000,
  'offsets.topic.segment.bytes': MiB,
  'transaction.state.log.segment.bytes': MiB,
  'share.coordinator.state.topic.segment.bytes': MiB,
  'metadata.log.max.record.bytes.between.snapshots': 64 * 1024,
  'metadata.log.segment.ms': 60_000,
  'metadata.max.retention.ms': 120_000,
  'remote.log.backup.retention.ms': 180_000,
};

/**
 * On two slow cores, a broker runs for a tenth of a quiet period and waits for a core for most of the rest, which the
 * default of 90 % reports as a saturated event loop. An event loop that never rests, as in a busy loop, is still reported.
 */
const GATEWAY = { 'admin.health.event.loop.busy.percent.max': 99 };

/**
 * The keys of tiered storage. The cache is so small that old records come from the store again, and recovery points and
 * deleted topics expire within a run.
 */
function tieredStorage(store: NonNullable<Cluster['store']>) {
  return {
    'remote.log.storage.system.enable': true,
    'remote.log.storage.url': store.url(),
    'remote.log.storage.s3.endpoint': store.proxy!.endpoint,
    'remote.log.manager.task.interval.ms': 5_000,
    'remote.log.cache.bytes': MiB,
    'remote.log.backup.interval.ms': 20_000,
    'remote.log.backup.encryption.key': 'the key of the backups of the endurance test',
  };
}

/** Returns the text of `cluster.yaml`. It is JSON, which is valid YAML. */
export function clusterFile({ nodes, store }: Pick<Cluster, 'nodes' | 'store'>) {
  const hosts = nodes.map(({ name, host, processRole, id, brokerCount, logDirectory }) => ({
    name,
    address: host.address,
    roles: [processRole],
    brokers: brokerCount,
    ...(id !== undefined && { [`${processRole}Id`]: id, config: { [processRole]: { 'log.dirs': logDirectory } } }),
  }));
  const broker = { ...SMALL_FILES, ...(store !== undefined && tieredStorage(store)) };
  return JSON.stringify({ hosts, config: { broker, controller: SMALL_FILES, gateway: GATEWAY } }, undefined, 2);
}
