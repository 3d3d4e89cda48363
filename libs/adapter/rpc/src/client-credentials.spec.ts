import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { createGrpcConnector } from './grpc-connector';

/** Longer than the reconnect backoff of grpc-js. */
const BACKOFF_MS = 1_500;

it('refused calls leak no connections to a server that restarts', async () => {
  let connections = 0;
  const server = createServer((socket) => {
    connections += 1;
    socket.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const endpoint = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  await once(server.close(), 'close');
  const channel = createGrpcConnector().connect(endpoint, 'raft');
  for (let call = 0; call < 5; call += 1) await channel.unary('/a.B/C', Buffer.alloc(0), { timeoutMs: 5_000 });
  server.listen(endpoint);
  await delay(BACKOFF_MS);
  channel.close();
  server.close();
  expect(connections).toBe(0);
});
