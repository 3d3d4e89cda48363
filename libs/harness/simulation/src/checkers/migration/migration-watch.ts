import type { MetadataImage, MetadataRecord, ZnodeChange } from '@milena/metadata';
import { readMigrationBody, type MigrationBody } from '@milena/zookeeper';
import { CONTROLLER_EPOCH_PATH, MIGRATION_PATH } from '@milena/zookeeper-controller';
import type { BrokerNode } from '../../nodes/broker-node';
import type { ZookeeperModeCluster } from '../../nodes/zookeeper-mode-cluster';
import type { World } from '../../world';
import type { ReferenceMetadata } from '../reference-metadata';
import { LeaderPerEpoch } from './leader-per-epoch';
import { isStoredAlike, ZookeeperPrefix } from './zookeeper-prefix';

const LONG_LAG_MS = 1_000;

/** One attempt of a migration. */
interface Attempt {
  readonly log: ReferenceMetadata;
  readonly prefix: ZookeeperPrefix;
  /** Whether the quorum has committed its copy of ZooKeeper and has not given the cluster back. */
  isInCharge: boolean;
}

/**
 * Follows ZooKeeper, the metadata log and the brokers through a migration. It knows where the authoritative metadata is,
 * and checks M1 and M2 on every change.
 */
export class MigrationWatch {
  readonly #leaders: LeaderPerEpoch;
  readonly #brokerImages = new Map<BrokerNode, MetadataImage>();
  readonly #observers: (() => void)[] = [];
  #attempt: Attempt | undefined;
  #migration: MigrationBody | undefined;
  /** The metadata in ZooKeeper; undefined if it must be loaded again. */
  #stored: MetadataImage | undefined;
  #isZookeeperChanged = false;
  #writtenAtMs = 0;

  constructor(
    private readonly world: World,
    private readonly cluster: ZookeeperModeCluster,
  ) {
    this.#leaders = new LeaderPerEpoch(world);
    cluster.watch((changes) => this.#znodesChanged(changes));
  }

  get isQuorumInCharge(): boolean {
    return this.#attempt?.isInCharge === true;
  }

  /** Whether a quorum has claimed ZooKeeper. */
  get isClaimed(): boolean {
    return this.#migration !== undefined;
  }

  /** Whether ZooKeeper has every committed change. */
  get isZookeeperCurrent(): boolean {
    return isStoredAlike(this.image(), this.#inZookeeper());
  }

  /** Returns the authoritative metadata: that of the quorum while it is in charge, otherwise that in ZooKeeper. */
  image(): MetadataImage {
    return this.#attempt?.isInCharge === true ? this.#attempt.log.image : this.#inZookeeper();
  }

  /** Registers an observer that is called when a quorum claims ZooKeeper, begins the load or commits a new migration state. */
  onTransition(observer: () => void): void {
    this.#observers.push(observer);
  }

  /** Starts to follow the log of a new quorum. */
  beginAttempt(log: ReferenceMetadata): void {
    const attempt = { log, prefix: new ZookeeperPrefix(this.world, this.cluster.written), isInCharge: false };
    this.#attempt = attempt;
    log.watch((records, image) => this.#committed(attempt, records, image));
  }

  /** Declares the quorum lost: from now on ZooKeeper has the authoritative metadata. */
  abandonAttempt(): void {
    if (this.#attempt !== undefined) this.#attempt.isInCharge = false;
  }

  checkAfterEvent(): void {
    for (const broker of this.cluster.brokers) {
      const image = broker.image();
      if (image === undefined || image === this.#brokerImages.get(broker)) continue;
      this.#brokerImages.set(broker, image);
      this.#leaders.check(broker.host, image);
    }
    if (!this.#isZookeeperChanged) return;
    this.#isZookeeperChanged = false;
    if (this.#attempt?.isInCharge !== true) return;
    // Without /migration the brokers elect a controller, which must find every committed change.
    this.#attempt.prefix.check(this.#inZookeeper(), this.#migration?.metadataOffset ?? Infinity);
    this.#attempt.isInCharge = this.isClaimed;
  }

  #committed(attempt: Attempt, records: readonly MetadataRecord[], image: MetadataImage): void {
    const { world } = this;
    const has = (wanted: MetadataRecord['type']): boolean => records.some(({ type }) => type === wanted);
    if (has('AbortTransactionRecord')) world.mark('the load was aborted');
    const isNewState = has('ZkMigrationStateRecord') && image.zkMigration.state !== 'PRE_MIGRATION';
    if (isNewState || has('BeginTransactionRecord')) this.#notify();
    if (isNewState && image.zkMigration.state === 'MIGRATION') {
      attempt.isInCharge = true;
      this.#isZookeeperChanged = true;
      this.#writtenAtMs = world.time.nowMs();
    }
    if (!attempt.isInCharge || records.every(({ type }) => type === 'NoOpRecord')) return;
    attempt.prefix.committed(image);
    this.#leaders.check('the metadata log', image);
    const isLate = image.zkMigration.state === 'MIGRATION' && world.time.nowMs() > this.#writtenAtMs + LONG_LAG_MS;
    if (isLate) world.mark('ZooKeeper lagged behind the log by a second');
  }

  #znodesChanged(changes: readonly ZnodeChange[]): void {
    for (const change of changes) {
      this.#isZookeeperChanged = true;
      if (change.path !== MIGRATION_PATH) this.#stored = undefined;
      else this.#migration = 'data' in change ? readMigrationBody(change.data) : undefined;
    }
    const paths = changes.map(({ path }) => path);
    if (!paths.includes(MIGRATION_PATH)) return;
    this.#writtenAtMs = this.world.time.nowMs();
    if (paths.includes(CONTROLLER_EPOCH_PATH)) this.#notify();
  }

  #inZookeeper(): MetadataImage {
    if (this.#stored !== undefined) return this.#stored;
    this.#stored = this.cluster.stored();
    this.#leaders.check('ZooKeeper', this.#stored);
    return this.#stored;
  }

  #notify(): void {
    for (const observe of this.#observers) observe();
  }
}
