import {
  announceZkBrokerRpc,
  checkMigrationRpc,
  describeMigrationRpc,
  finalizeMigrationRpc,
  rollbackMigrationRpc,
  type EndMigrationRequest,
  type Rpc,
  type ZkBrokerAnnouncement,
} from '@milena/cluster-protocol';
import { decide, finalizeMigration, rollBackMigration, type Decision } from '@milena/controller';
import { rpcHandler } from '@milena/controller-server';
import type { MetadataImage } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import { sleep, type CallOrigin } from '@milena/platform';
import type { MigrationFinding, MigrationStatus } from '@milena/zookeeper-controller';
import type { ControllerMigration } from './controller-migration';

/** Maximum time that a call waits for ZooKeeper. It is less than the timeout of one attempt of the caller's channel. */
const ZOOKEEPER_WAIT_MS = 2_000;
const POLL_MS = 20;

const NOT_ACTIVE = failure('NOT_CONTROLLER', 'this node is not the active controller');
const NO_FLAG = 'the active controller runs without zookeeper.metadata.migration.enable=true';

/** The outer Result is that of the call, which a caller retries at the active controller. The inner is the response. */
type Outcome<Value> = Promise<Result<Result<Value>>>;

/** Registers the handlers of ZkMigrationService. */
export function serveMigrationApis(migration: ControllerMigration): void {
  const { serviceHost, controller, onFatal } = migration.options;
  function serve<Request, Value>(
    rpc: Rpc<Request, Result<Value>>,
    handle: (request: Request, origin: CallOrigin) => Outcome<Value>,
  ): void {
    const ifActive: typeof handle = async (request, origin) =>
      controller.isActive() ? handle(request, origin) : NOT_ACTIVE;
    serviceHost.unary(rpc.method, rpcHandler(rpc, ifActive, onFatal));
  }
  serve(announceZkBrokerRpc, (request) => Promise.resolve(success(announce(migration, request))));
  serve(describeMigrationRpc, async () => {
    // Waits for what is uncommitted, such as the bootstrap records of a new quorum, whose state would show as NONE.
    const isCurrent = await controller.submit(() => decide([], null), { operation: 'describe migration' });
    return isCurrent.ok ? success(success(migration.status())) : isCurrent;
  });
  serve(checkMigrationRpc, async () => success(await check(migration)));
  serve(rollbackMigrationRpc, (request, { trace }) => rollBack(migration, request, { ...(trace && { trace }) }));
  serve(finalizeMigrationRpc, (request, { trace }) => finalize(migration, request, { ...(trace && { trace }) }));
}

function announce(migration: ControllerMigration, announcement: ZkBrokerAnnouncement): Result<null> {
  const { clusterId, controller } = migration.options;
  if (announcement.clusterId !== clusterId) {
    const ids = `cluster id ${clusterId}, but /cluster/id of the broker is ${announcement.clusterId}`;
    return failure('INCONSISTENT_CLUSTER_ID', `the controllers were formatted with ${ids}`);
  }
  const { state } = controller.latestImage().zkMigration;
  if (state === 'NONE') return failure('INVALID_REQUEST', 'the quorum was not created for a migration from ZooKeeper');
  if (state === 'POST_MIGRATION')
    return failure('INVALID_REQUEST', 'the migration is finalized; restart the broker in KRaft mode');
  if (state === 'PRE_MIGRATION') migration.announce(announcement);
  return success(null);
}

async function check({ options, active }: ControllerMigration): Promise<Result<readonly MigrationFinding[]>> {
  const { state } = options.controller.latestImage().zkMigration;
  if (state !== 'PRE_MIGRATION')
    return failure(
      'INVALID_REQUEST',
      'the check applies only to a migration that has not copied the metadata yet; run `milena migrate status`',
    );
  if (active === undefined) return failure('INVALID_REQUEST', NO_FLAG);
  const checked = await active.check();
  return checked.ok ? success(checked.value.findings) : checked;
}

async function rollBack(
  migration: ControllerMigration,
  { principal, validateOnly, timeoutMs }: EndMigrationRequest,
  origin: Pick<CallOrigin, 'trace'>,
): Outcome<MigrationStatus> {
  const { controller, platform } = migration.options;
  const decideOn: DecideOnEnd = (image) => {
    const decision = rollBackMigration(image);
    const isStuck = migration.active === undefined && decision.respond(undefined).ok;
    return isStuck ? decide([], failure('INVALID_REQUEST', `${NO_FLAG}, so it cannot write to ZooKeeper`)) : decision;
  };
  const operation = 'roll back migration';
  const deadlineMs = deadlineOf(migration, timeoutMs);
  const wasEnded = controller.latestImage().zkMigration.state === 'ROLLED_BACK';
  const decided = await controller.submit(validateOnly ? dryRun(decideOn) : decideOn, { operation, ...origin });
  if (!decided.ok) return decided;
  if (!decided.value.ok) return success(decided.value);
  if (validateOnly) return success(success(migration.status()));
  if (!wasEnded) platform.logger.info('committed the end of the migration to KRaft', { operation, principal });
  return statusOnceComplete(migration, 'ROLLED_BACK', deadlineMs, () => {
    const reason = migration.active?.facts.problem ?? `${migration.writeBehindLag} records are still to be written`;
    return `the rollback is committed and continues in ZooKeeper: ${reason}`;
  });
}

async function finalize(
  migration: ControllerMigration,
  { principal, validateOnly, timeoutMs }: EndMigrationRequest,
  origin: Pick<CallOrigin, 'trace'>,
): Outcome<MigrationStatus> {
  const deadlineMs = deadlineOf(migration, timeoutMs);
  const options = { operation: 'check migration finalization', ...origin };
  const checked = await migration.options.controller.submit(dryRun(finalizeMigration), options);
  if (!checked.ok) return checked;
  if (!checked.value.ok) return success(checked.value);
  if (validateOnly) return success(success(migration.status()));
  migration.active?.finalize({ principal, origin, deadlineMs });
  return statusOnceComplete(migration, 'FINALIZED', deadlineMs, () => {
    if (migration.active === undefined) return `${NO_FLAG}, and finalizes the migration when a broker contacts it`;
    return `the finalization waits for ZooKeeper: ${migration.active.facts.problem ?? '/migration is not marked yet'}`;
  });
}

/** The decision to end a migration. It is idempotent, so a repeated call needs no call id. */
type DecideOnEnd = (image: MetadataImage) => Decision<Result<null>>;

function dryRun(decideOn: DecideOnEnd): DecideOnEnd {
  return (image) => decide([], decideOn(image).respond(undefined));
}

function deadlineOf({ options }: ControllerMigration, timeoutMs: number): number {
  return options.platform.clock.monotonicMs() + Math.min(timeoutMs, ZOOKEEPER_WAIT_MS);
}

/** Waits for the end of the migration. At the deadline the call itself fails, so that the caller's channel repeats it. */
async function statusOnceComplete(
  migration: ControllerMigration,
  phase: 'ROLLED_BACK' | 'FINALIZED',
  deadlineMs: number,
  whyNot: () => string,
): Outcome<MigrationStatus> {
  const { controller, platform } = migration.options;
  for (;;) {
    const status = migration.status();
    if (status.isComplete && status.phase === phase) return success(success(status));
    if (!controller.isActive()) return NOT_ACTIVE;
    if (platform.clock.monotonicMs() >= deadlineMs) return failure('REQUEST_TIMED_OUT', whyNot());
    await sleep(platform.timers, POLL_MS);
  }
}
