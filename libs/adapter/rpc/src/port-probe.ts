import { connect, type Socket } from 'node:net';
import type { Endpoint } from '@milena/model';
import { socketFailure } from './channel-failure';

/**
 * Whether a TCP connection to the port is refused, which proves that no process listens there. A timeout, an
 * unreachable network, or an unknown or malformed name yields false, because the process may still be alive.
 */
export function isPortRefused({ host, port }: Endpoint, timeoutMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    let socket: Socket;
    try {
      socket = connect({ host, port });
    } catch {
      // The host may come from a peer, and Node throws if it is malformed. That is not a refused connection.
      return resolve(false);
    }
    const finish = (refused: boolean): void => {
      clearTimeout(deadline);
      socket.destroy();
      resolve(refused);
    };
    const deadline = setTimeout(() => finish(false), timeoutMs);
    socket.once('connect', () => finish(false));
    socket.on('error', (error) => finish(socketFailure(error).reason === 'refused'));
  });
}
