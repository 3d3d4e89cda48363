import { MalformedInput } from '@milena/bytes';
import type { LeaderInfo } from '@milena/controller-client';
import type { Endpoint } from '@milena/model';
import type { Clock, Logger } from '@milena/platform';
import {
  callTo,
  readBrokerBody,
  readControllerBody,
  readControllerEpochBody,
  readKraftControllerEpoch,
  readMigrationBody,
  type MigrationBody,
} from '@milena/zookeeper';
import {
  BROKERS_PATH,
  CONTROLLER_EPOCH_PATH,
  CONTROLLER_PATH,
  controllerClaim,
  controllerRelease,
  MIGRATION_PATH,
  type FormerEpoch,
  type ZnodeAcl,
} from '@milena/zookeeper-controller';
import type { NodeSession } from '../session/node-session';
import { isPermanentError } from '../session/permanent-errors';
import type { ControllerLeadership, WonEpoch } from './controller-leadership';

/** Maximum interval between reads of /controller, even if its watch does not fire. */
const RECHECK_MS = 2_000;
/** Delay before a resigned controller deletes /controller, so that other brokers get a chance to be elected. */
const RESIGN_DELAY_MS = 500;

export interface ControllerElectionOptions {
  readonly platform: { readonly clock: Clock; readonly logger: Logger };
  readonly nodeId: number;
  /** Value of `inter.broker.listener.name`. */
  readonly listenerName: string;
  readonly acl: ZnodeAcl;
  /** Reports the holder of /controller. A KRaft controller has no endpoint in ZooKeeper. */
  readonly onLeader: (leader: LeaderInfo & { readonly isKraft: boolean }) => void;
  /** Called with each read of /migration that shows a migration in progress or finalized. */
  readonly onMigration: (migration: MigrationBody) => void;
  /** Activates the controller after this broker has won the election. Resolves to undefined if activation fails. */
  readonly begin: (session: NodeSession, won: WonEpoch) => Promise<ControllerLeadership | undefined>;
}

/** The controller epoch and the holder of /controller, as read from ZooKeeper. */
interface ElectionState {
  readonly former: FormerEpoch;
  readonly holder: { readonly id: number; readonly session: bigint; readonly isKraft: boolean } | undefined;
  readonly migration: MigrationBody | undefined;
}

/**
 * A broker's part in the controller election: it tries to create /controller if that znode is absent, and otherwise
 * watches it. Once a KRaft quorum has written /migration, no broker runs for controller until a rollback deletes it.
 */
export class ControllerElection {
  #reportedLeader: LeaderInfo | undefined;
  /** The epoch of the last claim, until its leadership begins. A claim without a response may have succeeded. */
  #claimed: WonEpoch | undefined;

  constructor(private readonly options: ControllerElectionOptions) {}

  /** Takes part in elections until the session ends. */
  async run(session: NodeSession): Promise<void> {
    let leadership: ControllerLeadership | undefined;
    while (!session.isOver) {
      const changed = session.changed(CONTROLLER_PATH, RECHECK_MS);
      const seen = await this.#readState(session);
      const isOwn = seen?.holder?.session === session.id;
      if (seen !== undefined && !isOwn) leadership?.end('this session no longer owns /controller');
      if (seen?.migration !== undefined) this.options.onMigration(seen.migration);
      if (seen !== undefined && seen.holder === undefined && seen.migration === undefined) {
        leadership = await this.#claim(session, seen.former);
        if (leadership === undefined) await changed;
      } else if (isOwn && seen.former.version === this.#claimed?.version) {
        leadership = await this.#begin(session, this.#claimed);
      } else if (isOwn && leadership?.isOver !== false) {
        // This session still owns /controller after its leadership ended or failed to begin.
        await session.changed(CONTROLLER_PATH, RESIGN_DELAY_MS);
        const released = await session.request(callTo.transaction(controllerRelease(seen.former)));
        if (!released.ok)
          this.options.platform.logger.debug(
            'failed to delete /controller, which this broker owns without being the controller; retrying',
            {
              reason: released.error,
            },
          );
      } else {
        if (seen?.holder !== undefined) await this.#follow(session, seen.holder, seen.former.epoch);
        await (leadership?.isOver === false ? Promise.race([changed, leadership.over]) : changed);
      }
    }
    leadership?.end('zookeeper session ended');
  }

  async #claim(session: NodeSession, former: FormerEpoch): Promise<ControllerLeadership | undefined> {
    const { platform, nodeId, acl } = this.options;
    const claimant = { brokerId: nodeId, timestampMs: platform.clock.wallMs(), acl };
    const won = { epoch: former.epoch + 1, version: former.version + 1 };
    this.#claimed = won;
    const claimed = await session.request(callTo.transaction(controllerClaim(former, claimant)));
    if (!claimed.ok) {
      if (isPermanentError(claimed.error))
        platform.logger.warn('failed to become the controller; retrying', { error: claimed.error });
      return undefined;
    }
    return this.#begin(session, won);
  }

  async #begin(session: NodeSession, won: WonEpoch): Promise<ControllerLeadership | undefined> {
    const { platform, nodeId, begin } = this.options;
    this.#claimed = undefined;
    platform.logger.info('this broker was elected controller; loading cluster metadata', { epoch: won.epoch });
    await this.#follow(session, { id: nodeId, isKraft: false }, won.epoch);
    return begin(session, won);
  }

  /** Reports the active controller and its endpoint to `onLeader`. */
  async #follow(
    session: NodeSession,
    { id: leaderId, isKraft }: { readonly id: number; readonly isKraft: boolean },
    epoch: number,
  ): Promise<void> {
    if (
      this.#reportedLeader?.epoch === epoch &&
      this.#reportedLeader.leaderId === leaderId &&
      (isKraft || this.#reportedLeader.endpoint !== undefined)
    )
      return;
    const found = isKraft ? undefined : await session.request(callTo.getData(`${BROKERS_PATH}/${leaderId}`));
    const endpoint = found?.ok ? this.#endpointIn(found.value.data) : undefined;
    this.#reportedLeader = { leaderId, epoch, ...(endpoint === undefined ? {} : { endpoint }) };
    this.options.onLeader({ ...this.#reportedLeader, isKraft });
  }

  #endpointIn(data: Buffer | undefined): Endpoint | undefined {
    const body = tryParse(() => readBrokerBody(data));
    if (body instanceof MalformedInput) return undefined;
    const listener = body.listeners.find(({ name }) => name === this.options.listenerName);
    return listener && { host: listener.host, port: listener.port };
  }

  async #readState(session: NodeSession): Promise<ElectionState | undefined> {
    // The epoch is read first. If a KRaft controller takes over after that, a write that checks its version fails.
    const [exists, epoch, controller, migrationZnode] = await Promise.all([
      session.request(callTo.exists(CONTROLLER_PATH, { watch: true })),
      session.request(callTo.getData(CONTROLLER_EPOCH_PATH)),
      session.request(callTo.getData(CONTROLLER_PATH)),
      session.request(callTo.getData(MIGRATION_PATH)),
    ]);
    if (!exists.ok || !epoch.ok || (!controller.ok && controller.error !== 'NoNode')) return undefined;
    if (!migrationZnode.ok && migrationZnode.error !== 'NoNode') return undefined;
    const migration = migrationZnode.ok ? readMigrationBody(migrationZnode.value.data) : undefined;
    const seen = tryParse(() => {
      const former = { epoch: readControllerEpochBody(epoch.value.data), version: epoch.value.stat.version };
      if (!controller.ok) return { former, migration, holder: undefined };
      const { data, stat } = controller.value;
      const isKraft = readKraftControllerEpoch(data) !== undefined;
      return { former, migration, holder: { id: readControllerBody(data), session: stat.ephemeralOwner, isKraft } };
    });
    if (!(seen instanceof MalformedInput)) return seen;
    this.options.platform.logger.error(
      'failed to parse /controller or /controller_epoch; no controller election until the znode is fixed',
      { message: seen.message },
    );
    return undefined;
  }
}

/** Returns the result of `read`, or the MalformedInput that it throws. For znodes written by other processes. */
function tryParse<T>(read: () => T): T | MalformedInput {
  try {
    return read();
  } catch (thrown) {
    if (thrown instanceof MalformedInput) return thrown;
    throw thrown;
  }
}
