import { ZNODES_FEATURE } from '@milena/controller';
import type { MetadataImage } from '@milena/metadata';
import { failure, ZERO_OFFSET, type Failure, type Offset } from '@milena/model';
import type { ActingController } from '../acting-controller';
import { ContainerManager } from './container-manager';
import { RareWarning } from './rare-warning';
import { SessionExpiry } from './session-expiry';
import { WriteAdmission } from './write-admission';
import { znodeWriteLimits } from './write-limits';

/** Share of the room for znodes beyond which an operator should know. */
const FULL_SHARE = 0.9;

/** What the active controller does for ZooKeeper clients beside deciding what they ask for. */
export class ZookeeperDuties {
  readonly sessions: SessionExpiry;
  readonly admission: WriteAdmission;
  /** `zookeeper.tree.bytes.max` */
  readonly sizeInBytesMax: number;
  /** Most bytes that one WriteZnodes request may append to the log. */
  readonly changeBytesMax: number;
  /** `zookeeper.enforce.quota` */
  readonly enforcesQuota: boolean;
  readonly #containers: ContainerManager;
  readonly #fullWarning: RareWarning;
  #epochStart = ZERO_OFFSET;

  constructor(private readonly controller: ActingController) {
    const { server } = controller.options.config;
    this.sessions = new SessionExpiry(controller);
    this.admission = new WriteAdmission(controller);
    this.sizeInBytesMax = server.number('zookeeper.tree.bytes.max');
    this.changeBytesMax = znodeWriteLimits(server).changeBytesMax;
    this.enforcesQuota = server.boolean('zookeeper.enforce.quota');
    this.#containers = new ContainerManager(controller, server.number('zookeeper.znode.container.check.interval.ms'));
    this.#fullWarning = new RareWarning(controller, 'znodes take nearly all the room of zookeeper.tree.bytes.max');
  }

  /** `epochStart` is the offset of the record by which this controller leads. */
  start(epochStart: Offset): void {
    this.#epochStart = epochStart;
    this.sessions.start();
    this.#containers.start();
  }

  stop(): void {
    this.sessions.stop();
    this.#containers.stop();
  }

  /** The zxid of the newest change up to an image: that somebody else leads is one too, and in no image. */
  lastZxid({ provenance }: MetadataImage): number {
    return Math.max(provenance.offset, this.#epochStart) + 1;
  }

  /** Why nothing of ZooKeeper clients may be written; undefined when it may, and on who is not the active controller. */
  refusal(): Failure | undefined {
    const { isActive, latestImage } = this.controller;
    if (!isActive || latestImage.featureLevel(ZNODES_FEATURE) > 0) return undefined;
    const remedy = `run \`milena features upgrade ${ZNODES_FEATURE}=1\` once every node runs this version`;
    return failure('UNSUPPORTED_VERSION', `the cluster takes no znodes yet: ${remedy}`).error;
  }

  /** Znodes were written: tells the operator when there is hardly room for more. */
  written(): void {
    const { sizeInBytes, znodeCount } = this.controller.latestImage.znodes;
    if (sizeInBytes > FULL_SHARE * this.sizeInBytesMax) this.#fullWarning.give({ sizeInBytes, znodes: znodeCount });
  }
}
