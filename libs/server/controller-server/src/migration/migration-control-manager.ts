import { finalizeMigration, isAllowedWhileSuspended } from '@milena/controller';
import type { MetadataDelta, MetadataImage, MetadataRecord } from '@milena/metadata';
import { addOffset, failure, type Failure } from '@milena/model';
import type { Timer } from '@milena/platform';
import type { CommittedBatch } from '@milena/raft-driver';
import type { ActingController } from '../acting-controller';
import { CONTROLLER_LIMITS } from '../controller-server-options';
import { replayedDelta } from '../metadata-state-machine';
import type { ControllerObserver } from './controller-observer';

const FLAG = 'zookeeper.metadata.migration.enable';

/**
 * The controller's side of a migration from ZooKeeper (KIP-866). It decides whether the active controller is suspended,
 * which means that it leads the metadata log but does not control the cluster, and reports its changes to the migration
 * driver.
 */
export class MigrationControlManager {
  /** Whether this is a KRaft controller with `zookeeper.metadata.migration.enable=true`. */
  readonly isEnabled: boolean;
  observer: ControllerObserver | undefined;
  /** Why the migration driver has suspended this controller; undefined if it has not. Lasts for one leadership. */
  driverReason: string | undefined;
  /** The delta that led to each image whose batch has not been committed yet. */
  readonly #deltas = new WeakMap<MetadataImage, MetadataDelta>();
  #handOver: Timer | undefined;
  #waitsForBroker = false;

  constructor(private readonly controller: ActingController) {
    const { server } = controller.options.config;
    // The elected broker in ZooKeeper mode runs this controller too, and has the flag during a migration.
    this.isEnabled = server.boolean(FLAG) && server.list('process.roles').includes('controller');
  }

  /** NOT_CONTROLLER with the reason if this controller is active but suspended; otherwise undefined. */
  suspendedError(): Failure | undefined {
    const reason = this.controller.isActive ? this.#suspendedReason() : undefined;
    return reason === undefined ? undefined : failure('NOT_CONTROLLER', reason).error;
  }

  /** The error if the migration does not allow appending the records to the latest image; otherwise undefined. */
  changeError(image: MetadataImage, records: readonly MetadataRecord[]): Failure | undefined {
    const suspended = this.suspendedError();
    if (suspended !== undefined) {
      // After a forced rollback, the cluster has gone on without this quorum.
      const isStale = this.driverReason !== undefined && records.some(isFinalization);
      return isAllowedWhileSuspended(image, records) && !isStale ? undefined : suspended;
    }
    if (image.zkMigration.state !== 'MIGRATION' || this.observer === undefined) return undefined;
    const { offset, epoch } = image.provenance;
    const delta = replayedDelta(image, { records, baseOffset: addOffset(offset, 1), epoch });
    return this.observer.changeError({ delta, image: delta.apply() });
  }

  /**
   * Waits until ZooKeeper has every committed change, if a forced rollback could still make ZooKeeper the only copy of
   * the metadata. Resolves to REQUEST_TIMED_OUT if it does not get them in time; otherwise to undefined.
   */
  async unwrittenError(): Promise<Failure | undefined> {
    const { zkMigration, provenance } = this.controller.committedImage;
    if (this.observer === undefined || !['MIGRATION', 'ROLLED_BACK'].includes(zkMigration.state)) return undefined;
    if (await this.observer.waitUntilWritten(provenance.offset, CONTROLLER_LIMITS.zookeeperWriteWaitMs))
      return undefined;
    return failure(
      'REQUEST_TIMED_OUT',
      'the metadata could not be written to ZooKeeper yet, but the change may still take effect; see `milena migrate status`',
    ).error;
  }

  /** Called after the first writes of a new active controller. For one without the flag, see `noteBrokerRequest`. */
  start(epoch: number): void {
    const { latestImage: image, options } = this.controller;
    const { logger } = options.platform;
    const { state } = image.zkMigration;
    if (this.isEnabled && state === 'NONE')
      logger.error(
        `ignoring ${FLAG}: this quorum already has a cluster, and a migration needs newly formatted controllers`,
      );
    if (this.isEnabled || state !== 'MIGRATION') return;
    const outcome = finalizeMigration(image).respond(undefined);
    this.#waitsForBroker = outcome.ok;
    if (outcome.ok) return logger.info(`waiting for a broker before finalizing the migration without ${FLAG}`);
    const reason = outcome.error.message;
    logger.error(
      `failed to finalize the migration; rejecting all changes until a controller with ${FLAG}=true is active`,
      { reason },
    );
    this.#handOverSoon(epoch);
  }

  /**
   * As in Kafka, an active controller without the flag finalizes the migration. It cannot see a forced rollback in
   * ZooKeeper, so it waits for a broker's registration or heartbeat: after that rollback, no broker follows this quorum.
   */
  noteBrokerRequest(): void {
    if (!this.#waitsForBroker) return;
    this.#waitsForBroker = false;
    const { logger } = this.controller.options.platform;
    logger.info(`finalizing the migration from ZooKeeper, because this controller runs without ${FLAG}`);
    this.controller.submitInBackground('finalize migration', finalizeMigration, { name: 'migration finalization' });
  }

  stop(): void {
    this.#waitsForBroker = false;
    this.driverReason = undefined;
    this.#handOver?.cancel();
  }

  noteReplayed(image: MetadataImage, delta: MetadataDelta): void {
    if (this.observer !== undefined && this.controller.isActive) this.#deltas.set(image, delta);
  }

  noteCommitted({ traceparent }: CommittedBatch): void {
    const image = this.controller.committedImage;
    const delta = this.#deltas.get(image);
    if (delta === undefined) return;
    // A delta refers to the image before it, so retained deltas would keep every earlier image alive.
    this.#deltas.delete(image);
    this.observer?.onCommitted({ delta, image, ...(traceparent !== undefined && { trace: { traceparent } }) });
  }

  #suspendedReason(): string | undefined {
    const { state } = this.controller.latestImage.zkMigration;
    if (state === 'PRE_MIGRATION') return 'the quorum has not loaded the metadata from ZooKeeper yet';
    if (state === 'ROLLED_BACK') return 'the migration was rolled back, so this quorum no longer controls the cluster';
    if (this.#waitsForBroker)
      return `the active controller runs without ${FLAG}=true, and finalizes the migration when a broker contacts it`;
    if (state === 'MIGRATION' && !this.isEnabled)
      return `the active controller runs without ${FLAG}=true, and cannot finalize the migration`;
    return this.driverReason;
  }

  /** Resigns as soon as another voter has the flag. The pause lets restarted voters correct their registrations. */
  #handOverSoon(epoch: number): void {
    const { platform, metadataLog, nodeId } = this.controller.options;
    this.#handOver = platform.timers.after(CONTROLLER_LIMITS.migrationHandOverMs, () => {
      const { voters } = metadataLog.describe();
      const ready = this.controller.latestImage.controllers().filter(({ zkMigrationReady }) => zkMigrationReady);
      if (ready.some(({ id }) => id !== nodeId && voters.some((voter) => voter.id === id))) metadataLog.resign(epoch);
      else this.#handOverSoon(epoch);
    });
  }
}

function isFinalization(record: MetadataRecord): boolean {
  return record.type === 'ZkMigrationStateRecord' && record.state === 'POST_MIGRATION';
}
