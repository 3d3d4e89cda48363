import { randomUUID } from 'node:crypto';
import { createServer, type AddressInfo } from 'node:net';
import { parentPort } from 'node:worker_threads';
import { HOST, type ServerAddress } from '../control/json-lines';
import { serveCalls } from './serve-calls';

const token = randomUUID();
const server = createServer({ noDelay: true }, (socket) => serveCalls(socket, token));
server.listen(0, HOST, () => {
  const address: ServerAddress = { port: (server.address() as AddressInfo).port, token };
  parentPort?.postMessage(address);
});
