// Clients that stall in the middle of a response or a request and keep the connection open.
import type { Socket } from 'node:net';
import { connectToBroker } from '../secured/connect-to-broker.ts';
import { largeFetchRequest } from './raw-requests.ts';

/** A listener takes 500 connections from one address. */
const perAddress = 250;

/** Opens `count` connections to the broker, one at a time. */
export async function openConnections(bootstrap: string, count: number) {
  const sockets = [];
  for (let index = 0; index < count; index += 1) {
    const socket = await connectToBroker(bootstrap, `127.0.0.${1 + Math.floor(index / perAddress)}`);
    socket.on('error', () => {}); // the broker may close the connection
    sockets.push(socket);
  }
  return sockets;
}

/** Sends two large fetches, and never reads the responses. */
export function stopReading(
  socket: Socket,
  { topic, partitions, bytes }: { topic: string; partitions: number; bytes: number },
) {
  socket.pause();
  for (const id of [1, 2]) socket.write(largeFetchRequest(id, topic, partitions, bytes));
}

const ZEROS = Buffer.alloc(64 * 1024);

/** Announces a request of `announced` bytes, sends up to `sent` of them, and stalls. */
export function stopWriting(socket: Socket, { announced, sent }: { announced: number; sent: number }) {
  const size = Buffer.alloc(4);
  size.writeInt32BE(announced);
  socket.write(size);
  // One write at a time, so that encryption does not block the other clients of this process.
  const writeFrom = (position: number) => {
    if (position < sent && socket.writable) socket.write(ZEROS, () => setImmediate(writeFrom, position + ZEROS.length));
  };
  writeFrom(0);
}
