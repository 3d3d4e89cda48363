import type { Server } from 'node:http';
import type { Socket } from 'node:net';
import type { Handshake } from './handshake';

/** Has an HTTP server that does not listen yet see its connections only after the handshake; gives who is behind one. */
export function secureHttp(server: Server, handshake: Handshake): (socket: Socket) => string | undefined {
  const principals = new WeakMap<Socket, string | undefined>();
  const shaking = new Set<Socket>();
  const closeServed = server.closeAllConnections.bind(server);
  server.closeAllConnections = () => {
    for (const socket of shaking) socket.destroy();
    closeServed();
  };
  const serving = server.listeners('connection');
  server.removeAllListeners('connection').on('connection', (plain: Socket) => {
    shaking.add(plain);
    void handshake(plain).then((peer) => {
      shaking.delete(plain);
      if (peer === undefined || !server.listening) return void plain.destroy();
      principals.set(peer.socket, peer.principal);
      for (const serve of serving) Reflect.apply(serve, server, [peer.socket]);
    });
  });
  return (socket) => principals.get(socket);
}
