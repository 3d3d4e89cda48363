import { idleKeys } from '../idle-keys';

/** Broker configs for tiered storage (KIP-405), which have no effect in Milena. */
export const REMOTE_LOG_KEYS = idleKeys('Milena does not support tiered storage.', {
  'follower.fetch.last.tiered.offset.enable': { type: 'boolean', default: 'false', update: 'cluster-wide' },
  'remote.fetch.max.wait.ms': { type: 'int', default: '500', min: 1, update: 'cluster-wide' },
  'remote.list.offsets.request.timeout.ms': { type: 'long', default: '30000', min: 1, update: 'cluster-wide' },
  'remote.log.index.file.cache.total.size.bytes': {
    type: 'long',
    default: '1073741824',
    min: 1,
    update: 'cluster-wide',
  },
  'remote.log.manager.copier.thread.pool.size': { type: 'int', default: '10', min: 1, update: 'cluster-wide' },
  'remote.log.manager.copy.max.bytes.per.second': {
    type: 'long',
    default: '9223372036854775807',
    min: 1,
    update: 'cluster-wide',
  },
  'remote.log.manager.copy.quota.window.num': { type: 'int', default: '11' },
  'remote.log.manager.copy.quota.window.size.seconds': { type: 'int', default: '1' },
  'remote.log.manager.expiration.thread.pool.size': { type: 'int', default: '10', min: 1, update: 'cluster-wide' },
  'remote.log.manager.fetch.max.bytes.per.second': {
    type: 'long',
    default: '9223372036854775807',
    min: 1,
    update: 'cluster-wide',
  },
  'remote.log.manager.fetch.quota.window.num': { type: 'int', default: '11' },
  'remote.log.manager.fetch.quota.window.size.seconds': { type: 'int', default: '1' },
  'remote.log.manager.follower.thread.pool.size': { type: 'int', default: '2', min: 1, update: 'cluster-wide' },
  'remote.log.manager.task.interval.ms': { type: 'long', default: '30000' },
  'remote.log.manager.thread.pool.size': { type: 'int', default: '2' },
  'remote.log.metadata.custom.metadata.max.bytes': { type: 'int', default: '128' },
  'remote.log.metadata.manager.class.name': {
    type: 'string',
    default: 'org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager',
  },
  'remote.log.metadata.manager.class.path': { type: 'string' },
  'remote.log.metadata.manager.impl.prefix': { type: 'string', default: 'rlmm.config.' },
  'remote.log.metadata.manager.listener.name': { type: 'string' },
  'remote.log.reader.max.pending.tasks': { type: 'int', default: '100' },
  'remote.log.reader.threads': { type: 'int', default: '10', min: 1, update: 'cluster-wide' },
  'remote.log.storage.manager.class.name': { type: 'string' },
  'remote.log.storage.manager.class.path': { type: 'string' },
  'remote.log.storage.manager.impl.prefix': { type: 'string', default: 'rsm.config.' },
  'remote.log.storage.system.enable': { type: 'boolean', default: 'false' },
});
