import { unlessMalformed } from '@milena/bytes';
import type { Provenance } from '@milena/metadata';
import { failure, producerId, success, type Result } from '@milena/model';
import {
  controllerEpochBody,
  producerIdBlockBody,
  readProducerIdBlockBody,
  type MultiRequest,
  type TransactionStep,
} from '@milena/zookeeper';
import { CONTROLLER_EPOCH_PATH, CONTROLLER_PATH, MIGRATION_PATH, PRODUCER_IDS_PATH } from '../kafka-paths';
import type { FormerEpoch } from '../write/controller-claim';
import { deletion, update } from '../write/write-group';
import type { MigrationClaim } from './decide-claim';
import { progressWrite } from './dual-writes';
import {
  controllerEpochIn,
  hasKraftController,
  migrationIn,
  NO_CONTROLLER_EPOCH,
  type MigrationZnodes,
} from './migration-znodes';

/** A million blocks: more than a quorum allocates while it cannot write to ZooKeeper, and a tiny part of all ids. */
const SKIPPED_PRODUCER_IDS = 1_000_000_000;

/** Builds the multi that ends a rollback. Once it has succeeded, the brokers elect a controller among themselves. */
export function releaseMulti(claim: FormerEpoch): MultiRequest {
  return { operation: 'multi', steps: [fence(claim), deletion(CONTROLLER_PATH), deletion(MIGRATION_PATH)] };
}

/**
 * Builds the multi that ends the claim's controller epoch and marks /migration as finalized. It must precede the commit
 * of the finalization. Of this multi and a `forcedRelease`, only the first succeeds. `written` is the last change that
 * ZooKeeper has.
 */
export function finalizationMulti(claim: MigrationClaim, written: Provenance): MultiRequest {
  const finalized = { ...claim, body: { ...claim.body, isFinalized: true } };
  const nextEpoch = fence({ epoch: claim.epoch + 1, version: claim.version });
  return { operation: 'multi', steps: [nextEpoch, ...progressWrite(finalized, written)] };
}

/**
 * Builds the multi that rolls a migration back without its quorum; there is none if no quorum has left a znode. Changes
 * after `metadataOffset` may be lost. Fails with INVALID_REQUEST if the migration is finalized.
 */
export function forcedRelease(
  znodes: MigrationZnodes,
): Result<{ readonly multi?: MultiRequest; readonly metadataOffset?: number }> {
  const former = controllerEpochIn(znodes);
  if (former === undefined) return failure('INVALID_REQUEST', NO_CONTROLLER_EPOCH);
  const found = migrationIn(znodes);
  if (found?.isFinalized === true)
    return failure('INVALID_REQUEST', `migration ${found.migrationId} is finalized and cannot be rolled back`);
  const deletions = [
    ...(hasKraftController(znodes) ? [deletion(CONTROLLER_PATH)] : []),
    ...(znodes.has(MIGRATION_PATH) ? [deletion(MIGRATION_PATH)] : []),
  ];
  if (deletions.length === 0) return success({});
  const multi = { operation: 'multi', steps: [fence(former), ...deletions, ...producerIdSkip(znodes)] } as const;
  return success({ multi, ...(found === undefined ? {} : { metadataOffset: found.metadataOffset }) });
}

/** Raises the version of /controller_epoch, so that no write of the quorum can follow the release. */
function fence({ epoch, version }: FormerEpoch): TransactionStep {
  return update(CONTROLLER_EPOCH_PATH, controllerEpochBody(epoch), version);
}

/** The quorum may have allocated producer ids that it never wrote to ZooKeeper. They must not be allocated again. */
function producerIdSkip(znodes: MigrationZnodes): readonly TransactionStep[] {
  const znode = znodes.get(PRODUCER_IDS_PATH);
  const first = znode && unlessMalformed(() => readProducerIdBlockBody(znode.data)?.next ?? producerId(0));
  if (first === undefined) return [];
  const next = producerId(first + SKIPPED_PRODUCER_IDS);
  return [update(PRODUCER_IDS_PATH, producerIdBlockBody({ brokerId: 0, first, next }))];
}
