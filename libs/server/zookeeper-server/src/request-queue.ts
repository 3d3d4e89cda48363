import { ByteReader } from '@milena/bytes';
import { invariant } from '@milena/model';
import type { Span } from '@milena/platform';
import {
  encodeReply,
  operationOf,
  readRequestHeader,
  type Operation,
  type RequestHeader,
  type Session,
} from '@milena/zookeeper';
import { handleRequest, type RequestOutcome } from './handle-request';
import type { AttachedClient } from './attached-client';
import { needsAuthentication, type SaslExchange } from './sasl-authentication';
import type { ServerParts } from './server-parts';
import { endWriteSpan, startWriteSpan } from './tracing/write-span';
import { logRejectedWrite } from './writes/log-rejected-write';

/** Limits of one client's request queue. Once either is reached, the server stops reading from the client. */
const WAITING_MAX = { requests: 256, bytes: 1024 * 1024 };

/** Operations that may change state and are therefore forwarded to the active controller. */
const WRITES: ReadonlySet<Operation | undefined> = new Set<Operation>([
  'create',
  'create2',
  'createContainer',
  'createTtl',
  'delete',
  'setData',
  'setAcl',
  'raiseSequence',
  'multi',
  'closeSession',
]);

/** Operations that do not write to the log but may complete asynchronously. */
const SLOW_READS: ReadonlySet<Operation | undefined> = new Set<Operation>([
  'sync',
  'sasl',
  'setWatches',
  'setWatches2',
]);

interface WaitingRequest {
  readonly header: RequestHeader;
  /** The request's operation; undefined for an unknown opcode. */
  readonly operation: Operation | undefined;
  readonly packet: Buffer;
  readonly receivedMs: number;
  /** The root span of a traced write, until it has ended. */
  span?: Span | undefined;
}

/**
 * The request queue of one client session; responses are in FIFO order. A read with no write ahead of it is served
 * immediately. Consecutive writes go to the active controller together and are acknowledged once the local tree has
 * them. Later requests wait, so a client reads its own writes.
 */
export class RequestQueue {
  readonly #waiting: WaitingRequest[] = [];
  #waitingBytes = 0;
  readonly #saslExchange: SaslExchange | undefined;
  #onSpace: (() => void) | undefined;

  constructor(
    private readonly client: AttachedClient,
    public session: Session,
    private readonly parts: ServerParts,
  ) {
    this.#saslExchange = parts.logins?.begin(client.channel.remoteAddress);
  }

  /** Number of requests that have no response yet. */
  get size(): number {
    return this.#waiting.length;
  }

  /**
   * Accepts a request. If the queue is full, returns a promise that resolves when it has space. Throws MalformedInput.
   */
  take(packet: Buffer): Promise<void> | undefined {
    const header = readRequestHeader(new ByteReader(packet));
    const operation = operationOf(header.operationId);
    const request = { header, operation, packet, receivedMs: this.parts.platform.clock.monotonicMs() };
    // A ping concerns only the connection, so its response bypasses the queue.
    if (operation === 'ping' || (this.size === 0 && !SLOW_READS.has(operation) && !this.#isWrite(request))) {
      void this.#handleLocally(request);
      return undefined;
    }
    this.#waiting.push({ ...request, packet: Buffer.from(packet), span: this.#startSpan(request) });
    this.#waitingBytes += packet.length;
    if (this.size === 1) void this.#work();
    return this.#isFull() ? new Promise((resolve) => (this.#onSpace = resolve)) : undefined;
  }

  async #work(): Promise<void> {
    for (let next = this.#waiting[0]; next !== undefined && !this.client.isClosing; next = this.#waiting[0]) {
      if (this.parts.sendingEvents() !== undefined) {
        await this.parts.sendingEvents();
        continue;
      }
      let responded = 1;
      if (this.#isWrite(next)) responded = await this.#write();
      else await this.#handleLocally(next);
      for (const { packet } of this.#waiting.splice(0, responded)) this.#waitingBytes -= packet.length;
      if (!this.#isFull()) this.#onSpace?.();
    }
    // Requests remain only if the connection is closing.
    this.#endSpans(this.#waiting, []);
  }

  #startSpan(request: WaitingRequest): Span | undefined {
    const { tracer } = this.parts.platform;
    const { operation, packet } = request;
    if (!tracer.isOn || operation === undefined || !this.#isWrite(request)) return undefined;
    const { remoteAddress } = this.client.channel;
    return startWriteSpan(tracer, { operation, packet, sessionId: this.session.id, remoteAddress });
  }

  #endSpans(requests: readonly WaitingRequest[], replies: readonly Buffer[]): void {
    if (!this.parts.platform.tracer.isOn) return;
    for (const [index, request] of requests.entries()) {
      if (request.span !== undefined) endWriteSpan(request.span, request.operation, replies[index]);
      request.span = undefined;
    }
  }

  /**
   * The queue also counts as full behind a read: its reply may be large, and backpressure applies only between packets.
   */
  #isFull(): boolean {
    const last = this.#waiting.at(-1);
    const isReadLast = last !== undefined && !this.#isWrite(last);
    return isReadLast || this.size >= WAITING_MAX.requests || this.#waitingBytes >= WAITING_MAX.bytes;
  }

  #isWrite({ operation }: WaitingRequest): boolean {
    const { session, parts } = this;
    return session.attached !== undefined && WRITES.has(operation) && !needsAuthentication(parts.logins, session);
  }

  /** Returns the consecutive writes at the head of the queue, up to and including a closeSession. */
  #writesInARow(countMax: number): readonly WaitingRequest[] {
    const first = this.#waiting.slice(0, countMax);
    const end = first.findIndex((request) => !this.#isWrite(request));
    const writes = end < 0 ? first : first.slice(0, end);
    const last = writes.findIndex(({ operation }) => operation === 'closeSession');
    return last < 0 ? writes : writes.slice(0, last + 1);
  }

  /** Sends the writes at the head of the queue to the controller. Resolves to their count once the tree has them. */
  async #write(): Promise<number> {
    const { attached, identities, timeoutMs } = this.session;
    invariant(attached !== undefined, 'a session that writes must be in the metadata log');
    let writes: readonly WaitingRequest[] = [];
    const nextPackets = (countMax: number): readonly Buffer[] => {
      writes = this.#writesInARow(countMax);
      return writes.map(({ packet }) => packet);
    };
    const spans = (): readonly Span[] => writes.flatMap(({ span }) => span ?? []);
    const written = await this.parts.writer.write({ session: attached, identities, timeoutMs, nextPackets, spans });
    if (!written.ok) this.client.close(written.reason);
    else if (await this.parts.waitForZxid(written.zxid, timeoutMs)) this.#finishWrites(writes, written.replies);
    else this.client.close('timed out waiting for the metadata log');
    // The spans of writes that got a reply have ended already.
    this.#endSpans(writes, []);
    return writes.length;
  }

  #finishWrites(writes: readonly WaitingRequest[], replies: readonly Buffer[]): void {
    const client = this.client.channel.remoteAddress;
    for (const [index, reply] of replies.entries()) {
      const { operation, packet } = writes[index] ?? {};
      if (operation !== undefined && packet !== undefined)
        logRejectedWrite({ client, operation, packet, reply }, this.parts);
      this.client.send(reply);
    }
    this.#endSpans(writes, replies);
    for (const request of writes) this.#recordCompleted(request);
    if (writes.at(-1)?.operation === 'closeSession') this.client.sessionClosed();
  }

  /** Handles a request from local state. Returns a promise only if it completes asynchronously. */
  #handleLocally(request: WaitingRequest): Promise<void> | undefined {
    const { client, session, parts } = this;
    const response = handleRequest(request.operation, request.packet, {
      client,
      session,
      parts,
      login: this.#saslExchange,
    });
    if (response instanceof Promise) return this.#finishLater(request, response);
    this.#finish(request, response);
    return undefined;
  }

  async #finishLater(request: WaitingRequest, response: Promise<RequestOutcome>): Promise<void> {
    const outcome = await response;
    while (this.parts.sendingEvents() !== undefined) await this.parts.sendingEvents();
    this.#finish(request, outcome);
  }

  #finish(request: WaitingRequest, { reply, identities, closing, ...response }: RequestOutcome): void {
    if (identities !== undefined) this.session = { ...this.session, identities };
    const zxid = response.zxid ?? this.parts.tree().lastZxid;
    if (reply !== undefined) this.client.send(encodeReply({ xid: request.header.xid, zxid }, reply));
    this.#recordCompleted(request);
    if (closing !== undefined) this.client.close(closing);
  }

  #recordCompleted({ header, operation, receivedMs }: WaitingRequest): void {
    if (operation === undefined) return;
    const sentMs = this.parts.platform.clock.monotonicMs();
    this.parts.statistics.requestCompleted(operation, sentMs - receivedMs);
    this.client.statistics.record({ operation, xid: header.xid, zxid: this.parts.tree().lastZxid, receivedMs, sentMs });
  }
}
