import { ByteReader, MalformedInput } from '@milena/bytes';
import { PASSWORD_BYTES } from '../protocol/handshake';
import type { AuthRequest } from '../protocol/request';
import type { WatchEvent } from '../protocol/watch-event';
import { errorOf, type ZookeeperError } from '../protocol/zookeeper-error';
import { pathBelow, requestAtServer } from './chroot';
import { ClientWatches } from './client-watches';
import { encodeConnectRequest, readConnectResponse } from './connect-handshake';
import { readReplyHeader, readWatchEvent } from './reply-reader';
import { encodeRequest } from './request-writer';
import { ServerLiveness, type ClientSessionTimeouts } from './server-liveness';
import { PendingCalls, type PendingCallLimits } from './pending-calls';
import { resultOf, type ZookeeperCall, type ZookeeperResult } from './zookeeper-call';

const EVENT_XID = -1;
const PING_XID = -2;
const AUTH_XID = -4;
const SET_WATCHES_XID = -8;

/** Why a session ended: the server expired it, or rejected its credentials. */
export type SessionEnd = Extract<ZookeeperError, 'SessionExpired' | 'AuthFailed'>;

/** Credentials that a session authenticates with. For the digest scheme they are `user:password`. */
export type ClientCredentials = Pick<AuthRequest, 'scheme' | 'credentials'>;

export interface ClientSessionOptions extends ClientSessionTimeouts, PendingCallLimits {
  /** Path prefix of all requests; empty for the root. */
  readonly chroot: string;
  /**
   * Maximum request size: the servers' `jute.maxbuffer`. A server closes the connection on a larger request without an
   * error.
   */
  readonly requestBytesMax: number;
  readonly credentials: readonly ClientCredentials[];
  /** Called when a one-time watch fires, before any response that reflects the change. */
  readonly onWatchEvent: (event: WatchEvent) => void;
  /** Called once when the session ends and its ephemeral znodes are lost, after all pending requests have failed. */
  readonly onEnded: (reason: SessionEnd) => void;
}

/**
 * Connection state of a session. `greeting` is the connect handshake. In `restoring`, the watches of earlier
 * connections are being re-registered and calls are held back.
 */
type Phase = 'disconnected' | 'greeting' | 'restoring' | 'connected' | 'over';

/**
 * State machine of a ZooKeeper client session across reconnects, without sockets or a clock. For each connection, the
 * driver calls `connecting`, `connected` once it is open, `receive` for each packet, and `disconnected`.
 */
export class ClientSession {
  /** Tracks the ping and connection deadlines. */
  readonly contact: ServerLiveness;
  readonly #watches = new ClientWatches();
  readonly #requests: PendingCalls;
  #phase: Phase = 'disconnected';
  #end: SessionEnd = 'SessionExpired';
  #send: (packet: Buffer) => void = () => undefined;
  #id = 0n;
  #password: Uint8Array = Buffer.alloc(PASSWORD_BYTES);
  /**
   * Highest zxid seen in a response. Watch events do not advance it: several may share a zxid, and the connection may
   * break between them.
   */
  #lastZxid = 0;
  #pendingSetWatches = 0;

  constructor(private readonly options: ClientSessionOptions) {
    this.contact = new ServerLiveness(options);
    this.#requests = new PendingCalls(options);
  }

  /** Session id, which is the `ephemeralOwner` of its ephemeral znodes. 0n before the first connection. */
  get id(): bigint {
    return this.#id;
  }

  get phase(): Phase {
    return this.#phase;
  }

  /** Starts the handshake on a newly opened connection. `send` writes a packet to that connection. */
  connected(send: (packet: Buffer) => void): void {
    this.#phase = 'greeting';
    this.#send = send;
    send(
      encodeConnectRequest({
        protocolVersion: 0,
        lastZxidSeen: BigInt(this.#lastZxid),
        timeoutMs: this.options.timeoutMs,
        sessionId: this.#id,
        password: Buffer.from(this.#password),
        readOnly: false,
      }),
    );
  }

  /** Handles a packet from the server. Throws MalformedInput if the connection must be closed. */
  receive(packet: Buffer): void {
    this.contact.packetReceived();
    if (this.#phase === 'greeting') return this.#handleConnectResponse(packet);
    const body = new ByteReader(packet);
    const { xid, zxid, error } = readReplyHeader(body);
    if (xid === EVENT_XID) return this.#fire(readWatchEvent(body));
    if (xid === PING_XID) return;
    if (xid === AUTH_XID) return error === 0 ? undefined : this.#ended('AuthFailed');
    if (xid === SET_WATCHES_XID) return this.#watchesSet(error);
    const { onReply } = this.#requests.takeForReply(xid);
    if (zxid > 0) this.#lastZxid = zxid;
    onReply(error, body);
    this.#sendWaiting();
  }

  /** Handles a lost connection or a failed connection attempt. */
  disconnected(nowMs: number): void {
    if (this.#phase === 'over') return;
    const wasConnected = this.#phase === 'connected';
    this.#phase = 'disconnected';
    const hasWaitedLong = this.contact.lost(nowMs);
    const lost = hasWaitedLong ? this.#requests.takeAll() : wasConnected ? this.#requests.takeLost() : [];
    for (const { onFailure } of lost) onFailure('ConnectionLoss');
  }

  /** Sends a ping, which keeps the session alive and checks that the server responds. */
  ping(nowMs: number): void {
    if (this.#phase !== 'connected' && this.#phase !== 'restoring') return;
    this.contact.pinged(nowMs);
    this.#send(encodeRequest(PING_XID, { operation: 'ping' }));
  }

  /**
   * Submits a call; `onResult` is called exactly once. Requests run in submission order, and are queued while there is
   * no connection.
   */
  submit<Response>(call: ZookeeperCall<Response>, onResult: (result: ZookeeperResult<Response>) => void): void {
    const onFailure = (error: ZookeeperError): void => onResult({ ok: false, error });
    if (this.#phase === 'over') return onFailure(this.#end);
    const { chroot, requestBytesMax } = this.options;
    const request = requestAtServer(chroot, call.request);
    const packet = encodeRequest(0, request);
    if (packet.length > requestBytesMax) return onFailure('BadArguments');
    const onReply = (error: number, body: ByteReader): void => {
      let result: ZookeeperResult<Response>;
      try {
        result = resultOf(call, { error, body, chroot });
      } catch (malformed) {
        onFailure('MarshallingError');
        throw malformed;
      }
      if ('watch' in request && request.watch && result.ok) this.#watches.add(request, error === 0);
      onResult(result);
    };
    const isRead = 'watch' in request || request.operation === 'getAcl';
    if (this.#requests.offer({ packet, isRead, onReply, onFailure })) this.#sendWaiting();
    else onFailure('ThrottledOp');
  }

  /** Ends the session locally: stops sending and fails all pending requests with `why`. */
  end(reason: SessionEnd = 'SessionExpired'): void {
    this.#phase = 'over';
    this.#end = reason;
    this.contact.packetReceived();
    for (const { onFailure } of this.#requests.takeAll()) onFailure(reason);
  }

  #ended(reason: SessionEnd): void {
    this.end(reason);
    this.options.onEnded(reason);
  }

  #handleConnectResponse(packet: Buffer): void {
    const { timeoutMs, sessionId, password } = readConnectResponse(packet);
    if (timeoutMs <= 0) return this.#ended('SessionExpired');
    this.#id = sessionId;
    this.#password = password;
    this.contact.accepted(timeoutMs);
    this.#phase = 'restoring';
    // Authenticate first: ACLs determine which watch events the session receives.
    for (const each of this.options.credentials) this.#send(encodeRequest(AUTH_XID, { operation: 'auth', ...each }));
    const requests = this.#watches.requests(this.#lastZxid);
    this.#pendingSetWatches = requests.length;
    for (const request of requests) this.#send(encodeRequest(SET_WATCHES_XID, request));
    if (requests.length === 0) this.#restored();
  }

  #watchesSet(error: number): void {
    if (error !== 0) throw new MalformedInput(`failed to restore watches: ${errorOf(error)}`);
    this.#pendingSetWatches -= 1;
    if (this.#pendingSetWatches === 0) this.#restored();
  }

  #restored(): void {
    this.#phase = 'connected';
    this.#sendWaiting();
  }

  #sendWaiting(): void {
    while (this.#phase === 'connected') {
      const packet = this.#requests.next();
      if (packet === undefined) return;
      this.#send(packet);
    }
  }

  /**
   * Delivers a watch event. While watches are restored, the server may send one event per watch on a znode, so
   * duplicates are dropped. Otherwise even events for unknown watches are delivered, because an event may overtake the
   * response to the read that set the watch.
   */
  #fire(event: WatchEvent): void {
    if (!this.#watches.tryFire(event) && this.#phase === 'restoring') return;
    this.options.onWatchEvent({ ...event, path: pathBelow(this.options.chroot, event.path) });
  }
}
