// Clients that stall in the middle of a response or a request and keep the connection open.
import { connect } from 'node:net';
import { largeFetchRequest } from './raw-requests.mjs';

/** A listener takes 500 connections from one address. */
const perAddress = 250;

function opened(bootstrap, index) {
  const [host, port] = bootstrap.split(',')[0].split(':');
  const localAddress = `127.0.0.${1 + Math.floor(index / perAddress)}`;
  const socket = connect({ host, port: Number(port), localAddress });
  socket.on('error', () => {}); // the broker may close the connection
  return socket;
}

/** Opens connections that send two large fetches and never read the responses. */
export function readersThatDoNotRead({ bootstrap, count, first = 0, topic, partitions, bytes }) {
  return Array.from({ length: count }, (_, index) => {
    const socket = opened(bootstrap, first + index).pause();
    for (const id of [1, 2]) socket.write(largeFetchRequest(id, topic, partitions, bytes));
    return socket;
  });
}

/** Opens connections that announce a request of `announced` bytes, send up to `sent` of them, and stall. */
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
