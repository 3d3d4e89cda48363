import type { Socket } from 'node:net';
import { endpointText } from '@milena/model';
import type { CallContext } from '@milena/platform';

/** The TCP connection that a call came in on. */
export interface PeerConnection {
  /** What all its calls have in common. */
  readonly context: Pick<CallContext, 'peer' | 'tls'>;
  /** Reports an authorized call. False means that a connection limit has closed the connection. */
  authenticate(): boolean;
  /** Whether the connection is gone or the peer has closed its side. */
  isBroken(): boolean;
  /** Breaks the connection and with it every call on it. */
  destroy(): void;
}

const gone: PeerConnection = {
  context: { peer: 'unknown' },
  authenticate: () => true,
  isBroken: () => true,
  destroy() {},
};

/** The open connections of a server, found by what grpc-js calls their peer. */
export class PeerConnections {
  readonly #byPeer = new Map<string, PeerConnection>();
  readonly #sockets = new Set<Socket>();

  /** A socket was accepted. */
  add(socket: Socket): void {
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
  }

  /** Another protocol has taken over the socket. */
  remove(socket: Socket): void {
    this.#sockets.delete(socket);
  }

  /** It is known who is on it; undefined, and it is closed, when it cannot be told from another. */
  identify(socket: Socket, tls: CallContext['tls'], authenticate: () => boolean): PeerConnection | undefined {
    const { remoteAddress: host, remotePort: port } = socket;
    const key = `${host}:${port}`;
    // One port of a caller can be connected to two addresses of ours: neither may pass for the other.
    if (host === undefined || port === undefined || this.#byPeer.has(key)) return void socket.destroy();
    const connection: PeerConnection = {
      context: { peer: endpointText({ host, port }), ...(tls && { tls }) },
      authenticate,
      isBroken: () => socket.destroyed || socket.readableEnded,
      destroy: () => void socket.destroy(),
    };
    this.#byPeer.set(key, connection);
    socket.once('close', () => this.#byPeer.delete(key));
    return connection;
  }

  /** The connection of a grpc-js peer text (`address:port`, no brackets). */
  find(peer: string): PeerConnection {
    return this.#byPeer.get(peer) ?? gone;
  }

  destroyAll(): void {
    for (const socket of [...this.#sockets]) socket.destroy();
  }
}
