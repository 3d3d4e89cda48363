import { connect } from 'node:net';

const responseTimeoutMs = 3_000;

/** Sends bytes on a connection of their own. Gives the first frame that comes back as hex, else 'closed' or 'nothing'. */
export function exchange(address: string, bytes: Buffer) {
  const [host, port] = address.split(':');
  return new Promise<string>((resolve, reject) => {
    const socket = connect({ host, port: Number(port) });
    let received = Buffer.alloc(0);
    const end = (outcome: string) => (socket.destroy(), resolve(outcome));
    socket.setTimeout(responseTimeoutMs, () => end('nothing'));
    socket.on('connect', () => socket.write(bytes));
    socket.on('data', (chunk) => {
      received = Buffer.concat([received, chunk]);
      if (received.length >= 4 && received.length >= 4 + received.readInt32BE())
        end(received.subarray(4).toString('hex'));
    });
    socket.on('close', () => end('closed'));
    socket.on('error', (error: NodeJS.ErrnoException) => (error.code === 'ECONNRESET' ? end('closed') : reject(error)));
  });
}
