import type { Socket } from 'node:net';
import type { Secured } from '@milena/tls';

/** A second protocol on the port of a gRPC server (decision 59). It gets every connection that is neither HTTP/2 nor framed. */
export interface SharedProtocol {
  /** Whether its connections use the server's TLS handshake. A connection that does otherwise is closed. */
  readonly hasTls: boolean;
  /** Counts a new connection until it closes, or until the returned function reports that its protocol is known. */
  track(socket: Socket): () => void;
  /** Takes over a paused connection whose first bytes are in the socket's read buffer. */
  accept(socket: Socket, secured: Secured | undefined): void;
}
