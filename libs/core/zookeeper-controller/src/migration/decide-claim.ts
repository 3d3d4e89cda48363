import { NO_EPOCH, NO_OFFSET } from '@milena/model';
import { controllerBody, controllerEpochBody, migrationBody } from '@milena/zookeeper';
import type { MigrationBody, MultiRequest } from '@milena/zookeeper';
import { CONTROLLER_EPOCH_PATH, CONTROLLER_PATH, MIGRATION_PATH } from '../kafka-paths';
import type { FormerEpoch } from '../write/controller-claim';
import { creation, deletion, update, type WriteContext } from '../write/write-group';
import type { ZnodeAcl } from '../znode-acl';
import {
  controllerEpochIn,
  hasKraftController,
  migrationIn,
  NO_CONTROLLER_EPOCH,
  otherAttemptError,
  type MigrationZnodes,
} from './migration-znodes';

/** The active KRaft controller, and the committed migration state of its quorum. */
export interface KraftClaimant {
  readonly state: 'PRE_MIGRATION' | 'MIGRATION' | 'POST_MIGRATION' | 'ROLLED_BACK';
  readonly migrationId: string;
  readonly controllerId: number;
  /** Raft leader epoch of the controller. */
  readonly kraftEpoch: number;
  readonly timestampMs: number;
  readonly acl: ZnodeAcl;
}

/** What a KRaft controller holds once its claim has succeeded. */
export interface MigrationClaim {
  /** Value of /controller_epoch. Pushes to brokers carry it. */
  readonly epoch: number;
  /** Znode version of /controller_epoch, which fences every write. */
  readonly version: number;
  readonly context: WriteContext;
  /** What the claim wrote to /migration. */
  readonly body: MigrationBody;
}

/**
 * - CLAIM: send `multi`. If it fails, read the znodes and decide again.
 * - DONE: the migration is rolled back or finalized, and ZooKeeper needs no further write.
 * - SUPERSEDED: a later leader of the same quorum has claimed the cluster.
 * - BLOCKED: an operator must act first.
 * - ABANDONED: the cluster was rolled back by force, so the quorum's metadata is stale and must never be written.
 */
export type ClaimDecision =
  | { readonly kind: 'CLAIM'; readonly multi: MultiRequest; readonly claim: MigrationClaim }
  | { readonly kind: 'DONE' | 'SUPERSEDED' | 'BLOCKED' | 'ABANDONED'; readonly reason: string };

/**
 * Decides whether a KRaft controller may become the controller in ZooKeeper (KIP-866). A controller may claim again in
 * the same Raft epoch, which fences its own writes in flight. In POST_MIGRATION the claim marks /migration as finalized.
 * In any other state it removes that mark, which a finalization that was never committed has left.
 */
export function decideClaim(znodes: MigrationZnodes, claimant: KraftClaimant): ClaimDecision {
  const { state, migrationId, kraftEpoch } = claimant;
  const former = controllerEpochIn(znodes);
  if (former === undefined) return { kind: 'BLOCKED', reason: NO_CONTROLLER_EPOCH };
  const found = migrationIn(znodes);
  if (found?.migrationId === migrationId) {
    if (found.kraftEpoch > kraftEpoch)
      return { kind: 'SUPERSEDED', reason: `controller ${found.controllerId} claimed in epoch ${found.kraftEpoch}` };
    if (found.isFinalized && state === 'POST_MIGRATION')
      return { kind: 'DONE', reason: `${MIGRATION_PATH} is marked as finalized` };
    return claim(znodes, former, claimant);
  }
  const reason = `${MIGRATION_PATH} is missing or belongs to another migration`;
  if (state === 'ROLLED_BACK' || state === 'POST_MIGRATION') return { kind: 'DONE', reason };
  if (state === 'MIGRATION') {
    const remedy = 'the cluster was rolled back by force, so stop these controllers and delete their metadata';
    return { kind: 'ABANDONED', reason: `${reason}: ${remedy}` };
  }
  const error = otherAttemptError(znodes, migrationId);
  return error === undefined ? claim(znodes, former, claimant) : { kind: 'BLOCKED', reason: error };
}

/** Whether the znodes are still as the claim left them. If not, the controller must stop writing and decide again. */
export function holdsClaim(znodes: MigrationZnodes, { version, body }: MigrationClaim): boolean {
  return (
    controllerEpochIn(znodes)?.version === version &&
    migrationIn(znodes)?.migrationId === body.migrationId &&
    hasKraftController(znodes)
  );
}

/**
 * Only /controller_epoch is written conditionally. The previous controller may advance /migration until the moment at
 * which it is fenced, so a condition on that znode's version could fail for ever (KAFKA-16171, KAFKA-16667).
 */
function claim(znodes: MigrationZnodes, former: FormerEpoch, claimant: KraftClaimant): ClaimDecision {
  const { state, migrationId, controllerId, kraftEpoch, timestampMs, acl } = claimant;
  const epoch = former.epoch + 1;
  const context = { controllerId, controllerEpoch: epoch, acl };
  const { metadataOffset = NO_OFFSET, metadataEpoch = NO_EPOCH } = migrationIn(znodes) ?? {};
  const isFinalized = state === 'POST_MIGRATION';
  const body = { migrationId, controllerId, kraftEpoch, metadataOffset, metadataEpoch, isFinalized };
  const data = migrationBody(body);
  const steps = [
    update(CONTROLLER_EPOCH_PATH, controllerEpochBody(epoch), former.version),
    ...(znodes.has(CONTROLLER_PATH) ? [deletion(CONTROLLER_PATH)] : []),
    creation(CONTROLLER_PATH, controllerBody({ leaderId: controllerId, timestampMs, kraftEpoch }), context),
    znodes.has(MIGRATION_PATH) ? update(MIGRATION_PATH, data) : creation(MIGRATION_PATH, data, context),
  ];
  const won = { epoch, version: former.version + 1, context, body };
  return { kind: 'CLAIM', multi: { operation: 'multi', steps }, claim: won };
}
