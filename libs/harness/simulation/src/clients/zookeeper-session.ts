import type { Endpoint } from '@milena/model';
import { sleep } from '@milena/platform';
import { loggedSessionId, type Operation } from '@milena/zookeeper';
import { bodyOf, type ParsedConnectResponse, type WriteBody } from '@milena/zookeeper/testing';
import type { ClientView } from '../checkers/znodes/client-view';
import type { SessionExpiryChecker } from '../checkers/znodes/session-expiry-checker';
import type { World } from '../world';
import { ZookeeperConnection, type ZookeeperReply } from './zookeeper-connection';

const RETRY_MS = 50;

/** Options of `ZookeeperSession`. */
export interface ZookeeperSessionOptions {
  readonly world: World;
  readonly shims: readonly Endpoint[];
  readonly timeoutMs: number;
  readonly view: ClientView;
  readonly sessionExpiry: SessionExpiryChecker;
}

/**
 * A client session that behaves like ZooKeeper's own client: it reconnects to the shims in turn, restores its watches,
 * and starts a new session after expiry.
 */
export class ZookeeperSession {
  #known: (ParsedConnectResponse & { readonly id: number }) | undefined;
  #connection: ZookeeperConnection | undefined;
  #turn = 0;
  #isOver = false;

  constructor(private readonly options: ZookeeperSessionOptions) {}

  /** Keeps the session connected until `vanish` is called. */
  async maintain(): Promise<void> {
    const { timers } = this.options.world.time;
    while (!this.#isOver) {
      const connection = await this.#connect();
      this.#connection = connection;
      if (connection === undefined) {
        await sleep(timers, RETRY_MS);
        continue;
      }
      // A client that vanished while connecting stays silent on the new connection too.
      connection.isSilent = this.#isOver;
      await connection.over;
    }
  }

  /** Sends a request to the current shim. Resolves to false if there is no connection or no reply. */
  async request(operation: Operation, body: WriteBody, take: (reply: ZookeeperReply) => void): Promise<boolean> {
    const connection = this.#connection;
    return connection?.isSilent === false && (await connection.send(operation, body, take));
  }

  /** Disconnects, so that the client reconnects to the shim on `host`. */
  moveTo(host: string): void {
    this.#turn = Math.max(
      0,
      this.options.shims.findIndex((shim) => shim.host === host),
    );
    this.#connection?.end();
  }

  /** Makes the client send nothing, not even pings, for `forMs`. */
  fallSilent(forMs: number): void {
    const connection = this.#connection;
    if (connection === undefined) return;
    connection.isSilent = true;
    this.options.world.time.timers.after(forMs, () => (connection.isSilent = this.#isOver));
  }

  /** Closes the session; the client then starts a new one. */
  async end(): Promise<void> {
    const connection = this.#connection;
    const known = this.#known;
    if (connection?.isOver !== false || known === undefined) return;
    this.options.sessionExpiry.leaves(known.id);
    // Without a reply, the next handshake shows whether the session has ended.
    if (!(await connection.send('closeSession', undefined, () => undefined))) return;
    this.#forget();
    connection.end();
  }

  /** Makes the client silent for good, without closing its session. */
  vanish(): void {
    this.#isOver = true;
    if (this.#connection !== undefined) this.#connection.isSilent = true;
  }

  async #connect(): Promise<ZookeeperConnection | undefined> {
    const { world, shims, timeoutMs, view, sessionExpiry } = this.options;
    const shim = shims[this.#turn++ % shims.length];
    if (shim === undefined) return undefined;
    const connection = new ZookeeperConnection(world, shim, {
      onEvent: (event) => view.watches.checkEvent(event),
      onPacketReceived: (sentMs) => this.#known && sessionExpiry.packetReceived(this.#known.id, sentMs, timeoutMs),
    });
    const known = this.#known;
    const claim = known === undefined ? {} : { sessionId: known.sessionId, password: known.password };
    const response = await connection.connect({ timeoutMs, lastZxidSeen: BigInt(view.zxid), ...claim });
    const id = response === undefined ? undefined : loggedSessionId(response.sessionId);
    if (response === undefined || id === undefined || response.timeoutMs <= 0) {
      if (response?.timeoutMs === 0 && known !== undefined) {
        sessionExpiry.checkReportedExpiry(known.id);
        this.#forget();
      }
      connection.end();
      return undefined;
    }
    this.#known = { ...response, id };
    const watches = view.watches.catchUp();
    const isReady =
      watches === undefined ||
      (await connection.send('setWatches', bodyOf.setWatches(view.zxid, watches), (reply) => {
        view.watches.caughtUp(reply.zxid);
        view.sees(reply);
      }));
    return isReady ? connection : undefined;
  }

  #forget(): void {
    this.#known = undefined;
    this.options.view.forget();
  }
}
