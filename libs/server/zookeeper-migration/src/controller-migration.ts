import type { ZkBrokerAnnouncement } from '@milena/cluster-protocol';
import { finalizeBlockers } from '@milena/metadata';
import type { TraceContext } from '@milena/platform';
import { migrationStatus, type MigrationStatus } from '@milena/zookeeper-controller';
import type { TracedChange } from '@milena/zookeeper-controller-server';
import { ActiveMigration, NO_FACTS } from './active-migration';
import { BrokerReadiness } from './broker-readiness';
import type { MigrationDriverOptions } from './migration-driver-options';
import { PhaseLog } from './phase-log';

const NO_FLAG_PROBLEM =
  'the active controller runs without zookeeper.metadata.migration.enable=true and rejects all changes; restore its zookeeper.* keys and restart it';

/** One controller's part in the migration across its leaderships. It runs an ActiveMigration during each of them. */
export class ControllerMigration {
  readonly #readiness: BrokerReadiness;
  #active: ActiveMigration | undefined;
  #phases: PhaseLog | undefined;

  constructor(readonly options: MigrationDriverOptions) {
    this.#readiness = new BrokerReadiness(options);
  }

  /** Defined while this is the active controller of a quorum that was created for a migration, and has the flag. */
  get active(): ActiveMigration | undefined {
    return this.#active;
  }

  /** Number of committed records that ZooKeeper lacks; 0 unless this controller has to write them. */
  get writeBehindLag(): number {
    const { zkMigration, provenance } = this.options.controller.committedImage();
    const isWritten = zkMigration.state === 'MIGRATION' || zkMigration.wasLoaded === true;
    if (!isWritten || this.#active === undefined || this.#active.facts.isZookeeperDone) return 0;
    return Math.max(0, provenance.offset - this.#active.progress.offset);
  }

  status(): MigrationStatus {
    const { controller, metadataLog, zookeeper } = this.options;
    const image = controller.committedImage();
    const isStuck =
      zookeeper === undefined && image.zkMigration.state === 'MIGRATION' && finalizeBlockers(image).length > 0;
    return migrationStatus({
      image,
      voterIds: metadataLog.describe().voters.map(({ id }) => id),
      readyControllerIds: image.controllers().flatMap(({ id, zkMigrationReady }) => (zkMigrationReady ? [id] : [])),
      writeBehindLag: this.writeBehindLag,
      ...(this.#active?.facts ?? NO_FACTS),
      ...(isStuck && { problem: NO_FLAG_PROBLEM }),
    });
  }

  announce(announcement: ZkBrokerAnnouncement): void {
    if (this.#readiness.announce(announcement)) this.#active?.wake();
  }

  onActive(kraftEpoch: number): void {
    const { controller, zookeeper, platform, onFatal } = this.options;
    const { state } = controller.latestImage().zkMigration;
    if (state === 'NONE' || (state === 'POST_MIGRATION' && zookeeper === undefined)) return;
    this.#phases = new PhaseLog(platform);
    if (zookeeper === undefined) return;
    this.#active = new ActiveMigration({
      ...this.options,
      zookeeper,
      kraftEpoch,
      readiness: this.#readiness,
      mayLoad: () => this.status().phase === 'LOADING',
      onFacts: () => this.#notePhase(undefined),
    });
    this.#active.run().catch(onFatal);
  }

  onCommitted(change: TracedChange): void {
    this.#active?.onCommitted(change);
    const { changedBrokers, changedControllers } = change.delta;
    if (change.delta.hasChanged('zkMigration') || changedBrokers.size + changedControllers.size > 0)
      this.#notePhase(change.trace);
  }

  /** Ends the current leadership's work. Resolves when its ZooKeeper session is closed. */
  async deactivate(): Promise<void> {
    const active = this.#active;
    [this.#active, this.#phases] = [undefined, undefined];
    await active?.close();
  }

  #notePhase(cause: TraceContext | undefined): void {
    this.#phases?.note(this.status(), cause);
  }
}
