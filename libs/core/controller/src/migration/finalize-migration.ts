import { finalizeBlockers, type MetadataImage } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import { ACL_FEATURE } from '../cluster/feature-names';
import { decide, type Decision } from '../decision';
import { blockedError } from './blocked-error';

/** The highest acl.version of the release that added migrations, so every node of a migrated cluster supports it. */
const ACL_LEVEL = 2;

const WHY_NOT = {
  NONE: 'this quorum was not created for one',
  PRE_MIGRATION: 'the metadata has not been loaded from ZooKeeper yet',
  ROLLED_BACK: 'it has been rolled back',
};

/**
 * Ends the dual write, after which there is no way back to ZooKeeper. Sets acl.version, as the log has ACLs;
 * the features that change the behaviour for clients stay off until the operator enables them. Writes nothing if the
 * migration is finalized already. Fails with INVALID_REQUEST unless every broker is in KRaft mode.
 */
export function finalizeMigration(image: MetadataImage): Decision<Result<null>> {
  const { state, migrationId } = image.zkMigration;
  if (state === 'POST_MIGRATION') return decide([], success(null));
  if (state !== 'MIGRATION')
    return decide([], failure('INVALID_REQUEST', `Cannot finalize the migration: ${WHY_NOT[state]}.`));
  const blockers = finalizeBlockers(image);
  if (blockers.length > 0) {
    const remedy = 'Restart each of these brokers in KRaft mode, or reassign its replicas if it is gone for good.';
    return decide([], blockedError('finalize', blockers, remedy));
  }
  return decide(
    [
      { type: 'ZkMigrationStateRecord', state: 'POST_MIGRATION', migrationId },
      { type: 'FeatureLevelRecord', name: ACL_FEATURE, featureLevel: ACL_LEVEL },
    ],
    success(null),
  );
}
