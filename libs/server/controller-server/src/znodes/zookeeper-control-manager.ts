import { ZNODES_FEATURE } from '@milena/controller';
import type { MetadataImage } from '@milena/metadata';
import { failure, ZERO_OFFSET, type Failure, type Offset } from '@milena/model';
import { RateLimitedWarning } from '@milena/platform';
import type { ActingController } from '../acting-controller';
import { CONTROLLER_LIMITS } from '../controller-server-options';
import { ContainerManager } from './container-manager';
import { SessionExpiry } from './session-expiry';
import { WriteAdmission } from './write-admission';
import { znodeWriteLimits } from './write-limits';

/** The fraction of `zookeeper.tree.bytes.max` above which a warning is logged. */
const WARNING_FRACTION = 0.9;

/**
 * The active controller's state and background tasks for ZooKeeper clients: session expiry, write admission and
 * container cleanup.
 */
export class ZookeeperControlManager {
  readonly sessions: SessionExpiry;
  readonly admission: WriteAdmission;
  /** `zookeeper.tree.bytes.max` */
  readonly sizeInBytesMax: number;
  /** Maximum bytes that one WriteZnodes request may append to the log. */
  readonly changeBytesMax: number;
  /** `zookeeper.enforce.quota` */
  readonly enforcesQuota: boolean;
  /** Whether `authorizer.class.name` is set. */
  readonly hasAuthorizer: boolean;
  readonly #containers: ContainerManager;
  readonly #fullWarning: RateLimitedWarning;
  #epochStart = ZERO_OFFSET;

  constructor(private readonly controller: ActingController) {
    const { server } = controller.options.config;
    const warning = (message: string) =>
      new RateLimitedWarning({
        logger: controller.options.platform.logger,
        monotonicMs: () => controller.nowMs(),
        message,
        linesMax: 1,
        intervalMs: CONTROLLER_LIMITS.rareWarningPauseMs,
      });
    this.admission = new WriteAdmission(warning('throttling ZooKeeper clients: too many znode changes in flight'));
    this.sessions = new SessionExpiry(controller, this.admission);
    this.sizeInBytesMax = server.number('zookeeper.tree.bytes.max');
    this.changeBytesMax = znodeWriteLimits(server).changeBytesMax;
    this.enforcesQuota = server.boolean('zookeeper.enforce.quota');
    this.hasAuthorizer = server.string('authorizer.class.name') !== '';
    this.#containers = new ContainerManager(controller, server.number('zookeeper.znode.container.check.interval.ms'));
    this.#fullWarning = warning('the znode tree is close to its size limit zookeeper.tree.bytes.max');
  }

  /** Starts the background tasks. `epochStart` is the offset of this controller's leader change record. */
  start(epochStart: Offset): void {
    this.#epochStart = epochStart;
    this.sessions.start();
    this.#containers.start();
  }

  stop(): void {
    this.sessions.stop();
    this.#containers.stop();
  }

  /** The last zxid as of an image. The leader change record also has a zxid, although no image contains it. */
  lastZxid({ provenance }: MetadataImage): number {
    return Math.max(provenance.offset, this.#epochStart) + 1;
  }

  /**
   * The error if the cluster does not support znodes yet; undefined if it does, or if this controller is not active.
   */
  unsupportedError(): Failure | undefined {
    const { isActive, latestImage } = this.controller;
    if (!isActive || latestImage.featureLevel(ZNODES_FEATURE) > 0) return undefined;
    const remedy = `run \`milena features upgrade ${ZNODES_FEATURE}=1\` once every node runs this version`;
    return failure('UNSUPPORTED_VERSION', `znodes are not enabled in this cluster: ${remedy}`).error;
  }

  /** Called after a znode write. Warns if the tree is close to its size limit. */
  warnIfNearlyFull(): void {
    const { sizeInBytes, znodeCount } = this.controller.latestImage.znodes;
    if (sizeInBytes > WARNING_FRACTION * this.sizeInBytesMax)
      this.#fullWarning.log(() => ({ sizeInBytes, znodes: znodeCount }));
  }
}
