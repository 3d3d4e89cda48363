import { STORE_URL } from '../checkers/tiering/stored-objects';
import { REPLICA_LAG_MS, SESSION_MS } from '../faults/leader-losses';
import { STORE_TIMEOUT_MS } from '../faults/object-store-faults';

/** The broker session of the profiles with faults of the object store, for controllers and brokers. */
export const SESSION_KEYS = { 'broker.session.timeout.ms': `${SESSION_MS}`, 'broker.heartbeat.interval.ms': '300' };

/** The broker config of those profiles, apart from that of the backup. */
export const TIERING_KEYS = {
  ...SESSION_KEYS,
  'replica.lag.time.max.ms': `${REPLICA_LAG_MS}`,
  'replica.fetch.wait.max.ms': '300',
  'remote.log.storage.system.enable': 'true',
  'remote.log.storage.url': STORE_URL,
  'remote.log.storage.timeout.ms': `${STORE_TIMEOUT_MS}`,
  'remote.log.storage.retry.timeout.ms': '1000',
  'remote.log.unexplained.retention.ms': '2000',
  'remote.log.manager.task.interval.ms': '200',
  'log.retention.check.interval.ms': '200',
};
