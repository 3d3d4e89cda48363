import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import type { Handshake } from '@milena/tls';
import type { AdmittedConnection, ConnectionAdmission } from './connection-admission';

/** The admission state and TLS principal of an HTTP request's connection. */
interface HttpConnection {
  readonly admitted: AdmittedConnection;
  /** The principal of the client's certificate, if it has one. */
  readonly principal: string | undefined;
}

/**
 * Makes an HTTP server see a connection only after admission and the TLS handshake, if there is one. Call it before the server
 * listens. Returns a function that finds the connection of a request's socket.
 */
export function admitHttp(
  server: Server,
  admission: ConnectionAdmission,
  handshake: Handshake | undefined,
): (socket: Socket) => HttpConnection | undefined {
  const connections = new WeakMap<Socket, HttpConnection>();
  const closeServed = server.closeAllConnections.bind(server);
  server.closeAllConnections = () => {
    admission.closePending();
    closeServed();
  };
  const serving = server.listeners('connection');
  server.removeAllListeners('connection').on('connection', (accepted: Socket) =>
    admission.admit(accepted, handshake, (admitted, secured) => {
      if (!server.listening) return void accepted.destroy();
      const socket = secured?.socket ?? accepted;
      connections.set(socket, { admitted, principal: secured?.principal });
      for (const serve of serving) Reflect.apply(serve, server, [socket]);
    }),
  );
  return (socket) => connections.get(socket);
}
