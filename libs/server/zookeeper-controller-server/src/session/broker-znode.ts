import { unlessMalformed } from '@milena/bytes';
import { endpointText, failure, success, type Result } from '@milena/model';
import { sleep, type Clock, type Logger, type Timers } from '@milena/platform';
import { brokerBody, callTo, readBrokerBody, type BrokerBody, type ZookeeperError } from '@milena/zookeeper';
import { BROKERS_PATH, type ZnodeAcl } from '@milena/zookeeper-controller';
import { isPermanentError } from './permanent-errors';
import type { NodeSession } from './node-session';

/** Maximum interval between checks of the broker's znode, even if its watch does not fire. */
const RECHECK_MS = 1_000;
/** Delay before returning a broker epoch that the caller already has, to give the controller time to see it. */
const SAME_AGAIN_MS = 50;

export interface BrokerZnodeOptions {
  readonly platform: { readonly clock: Clock; readonly timers: Timers; readonly logger: Logger };
  readonly acl: ZnodeAcl;
  readonly nodeId: number;
  readonly body: BrokerBody;
  /** How long to wait for another session's znode with this broker id to expire before treating its owner as alive. */
  readonly holderTimeoutMs: number;
}

/**
 * A broker's ephemeral registration znode /brokers/ids/N, re-created in each session. Its czxid is the broker epoch.
 */
export class BrokerZnode {
  readonly #path: string;
  #epoch: number | undefined;
  #outcome: Result<number> | undefined;
  #waiting: (() => void)[] = [];
  #isClosed = false;

  constructor(private readonly options: BrokerZnodeOptions) {
    this.#path = `${BROKERS_PATH}/${options.nodeId}`;
  }

  /** The broker epoch; undefined while the znode is being created. */
  get epoch(): number | undefined {
    return this.#outcome?.ok === true ? this.#outcome.value : undefined;
  }

  /** Resolves to the broker epoch once the broker is registered. See the broker server's `Registrar`. */
  async registered(formerEpoch?: number): Promise<Result<number> | undefined> {
    if (formerEpoch !== undefined && formerEpoch === this.#epoch) {
      await sleep(this.options.platform.timers, SAME_AGAIN_MS);
    }
    while (this.#outcome === undefined && !this.#isClosed) await this.#change();
    return this.#isClosed ? undefined : this.#outcome;
  }

  /** Resolves when the given epoch is not, or is no longer, that of the current registration. */
  async over(epoch: number): Promise<void> {
    while (this.#outcome?.ok === true && this.#outcome.value === epoch && !this.#isClosed) await this.#change();
  }

  /** Resolves when the session no longer owns the znode: the session ended, or the znode was deleted. */
  async gone(session: NodeSession): Promise<void> {
    while (!session.isOver) {
      const changed = session.changed(this.#path, RECHECK_MS);
      const found = await session.request(callTo.exists(this.#path, { watch: true }));
      if (found.ok && found.value?.ephemeralOwner !== session.id) return;
      await changed;
    }
  }

  /**
   * Creates the znode, first waiting for a stale one to expire. Returns false if the session ends, a live broker holds
   * the id, or ZooKeeper rejects the create permanently.
   */
  async create(session: NodeSession): Promise<boolean> {
    const { platform, body, acl, holderTimeoutMs } = this.options;
    const { clock, logger } = platform;
    const sinceMs = clock.monotonicMs();
    this.#outcome = undefined;
    this.#notifyWaiters();
    while (!session.isOver) {
      const changed = session.changed(this.#path, RECHECK_MS);
      const data = brokerBody(body, clock.wallMs());
      const made = await session.request(callTo.create(this.#path, data, { isEphemeral: true, acl: acl(this.#path) }));
      if (made.ok) return this.#settle(success(made.value.stat.czxid));
      if (isPermanentError(made.error)) {
        this.#settle(this.#createError(made.error));
        // Back off: an immediate retry would fail the same way.
        await sleep(this.options.platform.timers, RECHECK_MS);
        return false;
      }
      // Check the time before the read, because a delayed response describes an earlier state.
      const isOverdue = clock.monotonicMs() - sinceMs > holderTimeoutMs;
      const found = await session.request(callTo.getData(this.#path, { watch: true }));
      // The create may have succeeded although its response was lost.
      if (found.ok && found.value.stat.ephemeralOwner === session.id)
        return this.#settle(success(found.value.stat.czxid));
      if (found.ok && isOverdue && !this.#isPreviousIncarnation(found.value.data)) {
        return this.#settle(this.#duplicateIdError(found.value.data));
      }
      logger.info('failed to create broker znode; waiting to retry', { path: this.#path, reason: made.error });
      await changed;
    }
    return false;
  }

  close(): void {
    this.#isClosed = true;
    this.#notifyWaiters();
  }

  /**
   * Whether the znode has this broker's addresses, so that its owner must be dead. It may outlast the session timeout,
   * because a ZooKeeper leader election extends every session.
   */
  #isPreviousIncarnation(data: Buffer | undefined): boolean {
    return addressIn(data) === addressesOf(this.options.body);
  }

  #duplicateIdError(data: Buffer | undefined): Result<number> {
    const { nodeId } = this.options;
    return failure(
      'DUPLICATE_BROKER_REGISTRATION',
      `broker id ${nodeId} is held by a live broker at ${addressIn(data)}`,
    );
  }

  #createError(error: ZookeeperError): Result<number> {
    return failure('CLUSTER_AUTHORIZATION_FAILED', `failed to create ${this.#path} in zookeeper: ${error}`);
  }

  #settle(outcome: Result<number>): boolean {
    this.#outcome = outcome;
    this.#epoch = outcome.ok ? outcome.value : undefined;
    this.#notifyWaiters();
    return outcome.ok;
  }

  #change(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #notifyWaiters(): void {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}

function addressesOf({ listeners }: Pick<BrokerBody, 'listeners'>): string {
  return listeners.map(endpointText).join(', ');
}

function addressIn(data: Buffer | undefined): string {
  return unlessMalformed(() => addressesOf(readBrokerBody(data))) ?? 'an unknown address';
}
