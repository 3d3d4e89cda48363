import { randomUUID, timingSafeEqual } from 'node:crypto';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { parentPort, type MessagePort } from 'node:worker_threads';
import { allowSlowConnections } from '@milena/platform-node/allow-slow-connections';
import { HOST, type ServerAddress } from '../control/json-lines';
import { serveCalls } from './serve-calls';

/** Serves a control connection after it has sent the token. */
function admit(socket: Socket, token: string): void {
  socket.on('error', () => socket.destroy());
  socket.on('readable', function readToken() {
    const received = socket.read(token.length) as Buffer | null;
    if (received === null) return;
    socket.off('readable', readToken);
    if (received.length === token.length && timingSafeEqual(received, Buffer.from(token)))
      void serveCalls(socket, socket);
    else socket.destroy();
  });
}

function listen(parent: MessagePort): void {
  const token = randomUUID();
  const server = createServer({ noDelay: true }, (socket) => admit(socket, token));
  server.listen(0, HOST, () => {
    const address: ServerAddress = { port: (server.address() as AddressInfo).port, token };
    parent.postMessage(address);
  });
}

allowSlowConnections();
// `startKafka` runs the server in a worker thread, and `milena-kafka --control` in the main thread.
if (parentPort === null) void serveCalls(process.stdin, process.stdout).then(() => process.exit());
else listen(parentPort);
