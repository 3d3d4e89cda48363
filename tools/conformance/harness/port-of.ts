import type { Server } from 'node:net';

/** The TCP port of a listening server. Throws if the server has none. */
export function portOf(server: Server) {
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('the server does not listen on a TCP port');
  return address.port;
}
