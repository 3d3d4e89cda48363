import type { Socket } from 'node:net';
import { endpointText } from '@milena/model';
import type { CallContext } from '@milena/platform';

/** The TCP connection on which a call arrived. */
export interface PeerConnection {
  /** The context that all calls on this connection share. */
  readonly context: Pick<CallContext, 'peer' | 'tls'>;
  /** Reports an authorized call. False means that a connection limit has closed the connection. */
  authenticate(): boolean;
  /** Whether the connection is gone or the peer has closed its side. */
  isBroken(): boolean;
  /** Closes the connection, which aborts all its calls. */
  destroy(): void;
}

const gone: PeerConnection = {
  context: { peer: 'unknown' },
  authenticate: () => true,
  isBroken: () => true,
  destroy() {},
};

/** The open connections of a server, indexed by grpc-js's peer string. */
export class PeerConnections {
  readonly #byPeer = new Map<string, PeerConnection>();
  readonly #sockets = new Set<Socket>();

  /** Tracks an accepted socket until it closes. */
  add(socket: Socket): void {
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
  }

  /** Stops tracking a socket that another protocol has taken over. */
  remove(socket: Socket): void {
    this.#sockets.delete(socket);
  }

  /**
   * Registers a connection with its TLS identity. Closes the socket and returns undefined if its remote address and
   * port do not identify it uniquely.
   */
  identify(socket: Socket, tls: CallContext['tls'], authenticate: () => boolean): PeerConnection | undefined {
    const { remoteAddress: host, remotePort: port } = socket;
    const key = `${host}:${port}`;
    // One remote port can connect to two local addresses. Neither connection may get the identity of the other.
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

  /** Finds the connection for a grpc-js peer string (`address:port`, without brackets). */
  find(peer: string): PeerConnection {
    return this.#byPeer.get(peer) ?? gone;
  }

  destroyAll(): void {
    for (const socket of [...this.#sockets]) socket.destroy();
  }
}
