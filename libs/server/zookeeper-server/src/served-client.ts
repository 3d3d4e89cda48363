import { encodeWatchEvent, MalformedInput, sessionIdText, type Session, type WatchEvent } from '@milena/zookeeper';
import type { AttachedClient } from './attached-client';
import type { ClientChannel, ClientConnection } from './client-channel';
import { handshake } from './handshake';
import { RequestQueue } from './request-queue';
import type { ServerParts } from './server-parts';

/** The connection of one client: its handshake, then its requests, with its watch events between the replies. */
export class ServedClient implements AttachedClient, ClientConnection {
  #requests: RequestQueue | undefined;
  #isClosing = false;
  #isHeld = false;
  #received = 0;
  #sent = 0;
  #lastHeardMs: number;

  constructor(
    readonly channel: ClientChannel,
    private readonly parts: ServerParts,
  ) {
    this.#lastHeardMs = parts.platform.clock.monotonicMs();
  }

  get session(): Session | undefined {
    return this.#requests?.session;
  }

  /** While nothing is read from it, its silence says nothing. */
  get lastHeardMs(): number {
    return this.#isHeld ? this.parts.platform.clock.monotonicMs() : this.#lastHeardMs;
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
    this.#lastHeardMs = this.parts.platform.clock.monotonicMs();
    this.parts.statistics.packetReceived();
    try {
      const waiting = this.#requests === undefined ? this.#connect(packet) : this.#requests.take(packet);
      return waiting === undefined ? undefined : this.#hold(waiting);
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
      this.close('a packet that cannot be read');
      return undefined;
    }
  }

  closed(): void {
    this.#isClosing = true;
    this.parts.watches.forget(this);
    this.parts.clients.remove(this);
  }

  close(reason: string): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    const session = this.session === undefined ? undefined : sessionIdText(this.session.id);
    this.parts.platform.logger.debug('closing a client', { client: this.channel.remoteAddress, session, reason });
    this.parts.watches.forget(this);
    this.channel.close();
  }

  tell(event: WatchEvent): void {
    if (!this.#mayHear()) return;
    this.#sent += 1;
    this.parts.statistics.eventSent();
    this.channel.send(encodeWatchEvent(event));
  }

  send(packet: Buffer): void {
    if (!this.#mayHear()) return;
    this.#sent += 1;
    this.parts.statistics.packetSent();
    this.channel.send(packet);
  }

  /** By whatever it gets a client takes itself for connected: so it gets nothing once its session could end before it notices. */
  #mayHear(): boolean {
    const isCovered = this.session === undefined || this.parts.renewal.covers(this.session);
    if (!isCovered) this.close('its session is not renewed');
    return !this.#isClosing;
  }

  #connect(packet: Buffer): Promise<void> {
    return handshake(packet, {
      parts: this.parts,
      remoteAddress: this.channel.remoteAddress,
      principal: this.channel.principal,
      isGone: () => this.#isClosing,
      send: (response) => this.send(response),
      refuse: (reason) => this.close(reason),
      attach: (session) => {
        this.#requests = new RequestQueue(this, session, this.parts);
        this.parts.clients.attach(this, session.id);
      },
    });
  }

  async #hold(waiting: Promise<void>): Promise<void> {
    this.#isHeld = true;
    await waiting;
    this.#isHeld = false;
    this.#lastHeardMs = this.parts.platform.clock.monotonicMs();
  }
}
