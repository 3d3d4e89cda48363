import type { Socket } from 'node:net';
import type { TlsConnection } from '@milena/tls';
import type { AdmittedConnection, ConnectionAdmission } from './connection-admission';

/** A second protocol on the port of a gRPC server (decision 59). It gets every connection that is neither HTTP/2 nor framed. */
export interface SharedPort {
  /** Whether the second protocol uses the server's TLS handshake. A connection that does not match this is closed. */
  readonly hasTls: boolean;
  /** Admits the connections of both protocols. */
  readonly admission: ConnectionAdmission;
  /** Takes over a paused connection whose first bytes are in the socket's read buffer. `secured` is its TLS handshake, if any. */
  accept(socket: Socket, secured: TlsConnection | undefined, admitted: AdmittedConnection): void;
}
