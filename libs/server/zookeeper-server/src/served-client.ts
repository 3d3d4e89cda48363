import {
  ConnectionStatistics,
  encodeWatchEvent,
  MalformedInput,
  sessionIdText,
  type Session,
  type WatchEvent,
} from '@milena/zookeeper';
import type { AttachedClient } from './attached-client';
import type { ClientChannel, ClientConnection } from './client-channel';
import { handshake } from './handshake';
import { RequestQueue } from './request-queue';
import type { SaslAuthentication } from './sasl-authentication';
import type { ServerParts } from './server-parts';

/** Bytes of deferred packets at which the connection is closed. The client recovers its watch events with setWatches. */
const DEFERRED_BYTES_MAX = 64 * 1024 * 1024;
/** Watches of a closed connection that are removed in one turn of the event loop. */
const REMOVED_WATCHES_MAX = 5_000;

/** The connection of one client: its handshake, then its requests, with its watch events between the replies. */
export class ServedClient implements AttachedClient, ClientConnection {
  readonly statistics: ConnectionStatistics;
  #requests: RequestQueue | undefined;
  #isClosing = false;
  #isSessionClosed = false;
  #isHeld = false;
  #received = 0;
  #sent = 0;
  #lastContactMs: number;
  #longestIdleMs = 0;
  /** Packets that wait, in order, until the session's lease is long enough to send them. */
  readonly #deferred: Buffer[] = [];
  #deferredBytes = 0;
  /** Callbacks that resume the requests waiting for a lease renewal. */
  readonly #onMaySend: (() => void)[] = [];

  constructor(
    readonly channel: ClientChannel,
    private readonly parts: ServerParts,
  ) {
    this.statistics = new ConnectionStatistics(parts.platform.clock.wallMs());
    this.#lastContactMs = parts.platform.clock.monotonicMs();
  }

  get session(): Session | undefined {
    return this.#requests?.session;
  }

  /** Time of the client's last packet, or the current time while the server is not reading from it. */
  get lastContactMs(): number {
    return this.#isHeld ? this.parts.platform.clock.monotonicMs() : this.#lastContactMs;
  }

  get longestIdleMs(): number {
    return this.#longestIdleMs;
  }

  get hasDeferredPackets(): boolean {
    return this.#deferred.length > 0;
  }

  get logins(): SaslAuthentication | undefined {
    return this.parts.logins;
  }

  get received(): number {
    return this.#received;
  }

  get sent(): number {
    return this.#sent;
  }

  get outstanding(): number {
    return this.#requests?.size ?? 0;
  }

  get isClosing(): boolean {
    return this.#isClosing;
  }

  receive(packet: Buffer): Promise<void> | undefined {
    if (this.#isClosing) return undefined;
    this.#received += 1;
    const nowMs = this.parts.platform.clock.monotonicMs();
    if (this.session !== undefined) this.#longestIdleMs = Math.max(this.#longestIdleMs, nowMs - this.#lastContactMs);
    this.#lastContactMs = nowMs;
    this.parts.statistics.packetReceived();
    const mayTake = this.#maySend() && this.parts.sendingEvents() === undefined;
    const waiting = mayTake ? this.#take(packet) : this.#takeLater(Buffer.from(packet));
    return waiting === undefined ? undefined : this.#hold(waiting);
  }

  closed(): void {
    this.#stopSending();
    this.parts.clients.remove(this);
    // The periodic renewal no longer reports this client's last packets.
    if (!this.#isSessionClosed) this.parts.renewal.renewNow(this);
  }

  close(reason: string): void {
    if (this.#isClosing) return;
    this.#stopSending();
    const session = this.session === undefined ? undefined : sessionIdText(this.session.id);
    this.parts.platform.logger.debug('closing client connection', {
      client: this.channel.remoteAddress,
      session,
      reason,
    });
    this.channel.close();
  }

  sessionClosed(): void {
    this.#isSessionClosed = true;
    this.#flush();
    this.close('session closed by client');
  }

  sendEvent(event: WatchEvent): void {
    if (this.#isClosing) return;
    this.parts.statistics.eventSent();
    this.#sendOrDefer(encodeWatchEvent(event));
  }

  send(packet: Buffer): void {
    if (this.#isClosing) return;
    this.parts.statistics.packetSent();
    this.#sendOrDefer(packet);
  }

  sendDeferred(): void {
    if (this.session !== undefined && this.parts.renewal.maySend(this.session)) this.#flush();
  }

  #maySend(): boolean {
    return this.session === undefined || (!this.hasDeferredPackets && this.parts.renewal.maySend(this.session));
  }

  #sendOrDefer(packet: Buffer): void {
    this.#sent += 1;
    if (this.#maySend()) return this.channel.send(packet);
    this.#deferred.push(packet);
    this.#deferredBytes += packet.length;
    if (this.#deferredBytes > DEFERRED_BYTES_MAX) this.close('too many packets deferred until session renewal');
    else if (this.#deferred.length === 1) this.parts.renewal.renewNow(this);
  }

  /** Sends the deferred packets, and only then resumes requests: a watch event precedes the response that shows the change. */
  #flush(): void {
    this.#deferredBytes = 0;
    for (const packet of this.#deferred.splice(0)) if (!this.#isClosing) this.channel.send(packet);
    for (const resume of this.#onMaySend.splice(0)) resume();
  }

  #stopSending(): void {
    this.#isClosing = true;
    this.#removeWatches();
    this.#flush();
  }

  #removeWatches(): void {
    const { watches, platform } = this.parts;
    if (!watches.forget(this, REMOVED_WATCHES_MAX)) platform.timers.after(0, () => this.#removeWatches());
  }

  async #takeLater(packet: Buffer): Promise<void> {
    if (!this.#maySend()) {
      await new Promise<void>((resume) => {
        this.#onMaySend.push(resume);
        this.parts.renewal.renewNow(this);
      });
    }
    while (this.parts.sendingEvents() !== undefined) await this.parts.sendingEvents();
    if (!this.#isClosing) await this.#take(packet);
  }

  #take(packet: Buffer): Promise<void> | undefined {
    try {
      return this.#requests === undefined ? this.#connect(packet) : this.#requests.take(packet);
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
      this.close('malformed packet');
      return undefined;
    }
  }

  #connect(packet: Buffer): Promise<void> {
    return handshake(packet, {
      parts: this.parts,
      remoteAddress: this.channel.remoteAddress,
      principal: this.channel.principal,
      isGone: () => this.#isClosing,
      send: (response) => this.send(response),
      reject: (reason) => this.close(reason),
      attach: (session) => {
        this.#requests = new RequestQueue(this, session, this.parts);
        this.parts.clients.attach(this, session.id);
        const zxid = this.parts.tree().lastZxid;
        const sentMs = this.parts.platform.clock.monotonicMs();
        this.statistics.record({ operation: 'createSession', xid: 0, zxid, receivedMs: session.requestedMs, sentMs });
      },
    });
  }

  async #hold(waiting: Promise<void>): Promise<void> {
    this.#isHeld = true;
    await waiting;
    this.#isHeld = false;
    this.#lastContactMs = this.parts.platform.clock.monotonicMs();
  }
}
