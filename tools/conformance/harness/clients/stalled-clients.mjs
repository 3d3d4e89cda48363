// Clients that leave a connection in the middle of an answer or of a request and stay.
import { connect } from 'node:net';
import { largeFetchRequest } from './raw-requests.mjs';

/** A listener takes 500 connections from one address. */
const perAddress = 250;

function opened(bootstrap, index) {
  const [host, port] = bootstrap.split(',')[0].split(':');
  const localAddress = `127.0.0.${1 + Math.floor(index / perAddress)}`;
  const socket = connect({ host, port: Number(port), localAddress });
  socket.on('error', () => {}); // being cut off is one of the answers
  return socket;
}

/** Readers that ask twice for all there is and take nothing. */
export function readersThatDoNotRead({ bootstrap, count, first = 0, topic, partitions, bytes }) {
  return Array.from({ length: count }, (_, index) => {
    const socket = opened(bootstrap, first + index).pause();
    for (const id of [1, 2]) socket.write(largeFetchRequest(id, topic, partitions, bytes));
    return socket;
  });
}

/** Senders that announce a request of `announced` bytes, send `sent` of them if they are let, and wait. */
export function unfinishedRequests({ bootstrap, count, first = 0, announced, sent }) {
  const chunk = Buffer.alloc(1024 * 1024);
  return Array.from({ length: count }, (_, index) => {
    const socket = opened(bootstrap, first + index);
    const size = Buffer.alloc(4);
    size.writeInt32BE(announced);
    socket.write(size);
    let left = sent;
    const go = () => {
      while (left > 0) {
        left -= chunk.length;
        if (!socket.write(chunk)) return;
      }
    };
    socket.on('drain', go);
    go();
    return socket;
  });
}
