import type { Uuid } from '@milena/model';
import type { Platform } from '@milena/platform';
import { callTo, readMigrationBody } from '@milena/zookeeper';
import { MIGRATION_PATH, openZnodes } from '@milena/zookeeper-controller';
import {
  hasRunEarlyBuild,
  NodeSession,
  newBrokerId,
  prepareCluster,
  recordLegacyKeyHash,
  zookeeperModeError,
  type ZookeeperAccess,
} from '@milena/zookeeper-controller-server';

/** The ZooKeeper requests that a broker makes before it registers: for the cluster id, /migration and a generated broker id. */
export class ZookeeperBootstrap {
  #session: NodeSession | undefined;
  #isClosed = false;

  constructor(
    private readonly zookeeper: ZookeeperAccess,
    private readonly platform: Platform,
  ) {}

  /**
   * Reads the cluster id, creating the znodes of a new cluster if necessary. Retries indefinitely; resolves to
   * undefined if `close` is called first.
   */
  clusterId(): Promise<Uuid | undefined> {
    const { address, acl = openZnodes } = this.zookeeper;
    const { random, logger } = this.platform;
    return this.#withSession((session) => prepareCluster(session, address.chroot, random, { acl, logger }));
  }

  /** Throws if the cluster is migrated to KRaft, or if it is being migrated and this broker is not prepared for that. */
  async checkMigration(isMigrationEnabled: boolean): Promise<void> {
    const call = callTo.getData(`${this.zookeeper.address.chroot}${MIGRATION_PATH}`);
    // If this read fails, the broker finds out when it takes part in the controller election.
    const found = await this.#withSession((session) => session.request(call));
    const error = zookeeperModeError(found?.ok ? readMigrationBody(found.value.data) : undefined, isMigrationEnabled);
    if (error !== undefined) throw error;
  }

  /** Records the key hash of the internal topics if an early build has run on `dirs`. False if `close` is called first. */
  async recordKeyHash(dirs: readonly string[]): Promise<boolean> {
    const { address, acl = openZnodes } = this.zookeeper;
    const options = { chroot: address.chroot, acl, logs: { platform: this.platform, dirs } };
    if (!hasRunEarlyBuild(options.logs)) return true;
    return (await this.#withSession((session) => recordLegacyKeyHash(session, options))) ?? false;
  }

  /** Generates a unique broker id. Call `clusterId` first, which creates the znodes. */
  newBrokerId(reservedMax: number): Promise<number | undefined> {
    const { chroot } = this.zookeeper.address;
    return this.#withSession((session) => newBrokerId(session, chroot, reservedMax));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#session?.close();
  }

  /** Runs a request in its own ZooKeeper session, and retries in a new session if that one ends before the response. */
  async #withSession<Response>(
    send: (session: NodeSession) => Promise<Response | undefined>,
  ): Promise<Response | undefined> {
    const { zookeeper, platform } = this;
    const address = { ...zookeeper.address, chroot: '' };
    while (!this.#isClosed) {
      this.#session = new NodeSession({ ...zookeeper, platform, address });
      const response = await send(this.#session).finally(() => this.#session?.close());
      if (response !== undefined) return response;
    }
    return undefined;
  }
}
