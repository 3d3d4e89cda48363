import type { MetadataImage } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import { decide, type Decision } from '../decision';
import { blockedError } from './blocked-error';

/**
 * Ends this quorum's control of the cluster for good. Writes nothing if the migration is rolled back already. Fails with
 * INVALID_REQUEST if there is no migration to roll back or a broker runs in KRaft mode, and with REQUEST_TIMED_OUT, to be
 * retried, while the load's transaction is open.
 */
export function rollBackMigration(image: MetadataImage): Decision<Result<null>> {
  const { state, migrationId } = image.zkMigration;
  if (state === 'ROLLED_BACK') return decide([], success(null));
  if (state === 'NONE' || state === 'POST_MIGRATION') {
    const reason = state === 'NONE' ? 'this quorum was not created for one' : 'it has been finalized';
    return decide([], failure('INVALID_REQUEST', `Cannot roll back the migration: ${reason}.`));
  }
  // A record inside the transaction would be discarded with it.
  if (image.openTransaction !== undefined)
    return decide([], failure('REQUEST_TIMED_OUT', 'The metadata is being loaded from ZooKeeper. Retry the rollback.'));
  const blockers = image
    .brokers()
    .filter(({ fenced, isMigratingZkBroker }) => !fenced && isMigratingZkBroker !== true)
    .map(({ id }) => ({ nodeId: id, reason: 'runs in KRaft mode' }));
  if (blockers.length > 0)
    return decide([], blockedError('roll back', blockers, 'Restart each of these brokers in ZooKeeper mode first.'));
  const wasLoaded = state === 'MIGRATION';
  return decide([{ type: 'ZkMigrationStateRecord', state: 'ROLLED_BACK', migrationId, wasLoaded }], success(null));
}
