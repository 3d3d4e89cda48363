import { setTimeout as delay } from 'node:timers/promises';
import type { Handshake } from './handshake';

const APART_MS = 4;

/**
 * Begins the handshakes of one address one after the other. Each holds the event loop for a millisecond or two, and hundreds that
 * come at once would do so without a break. Those that wait are connections, which their listener bounds.
 */
export function paced(handshake: Handshake): Handshake {
  const pauses = new Map<string | undefined, Promise<void>>();
  return async (socket) => {
    const { remoteAddress } = socket.on('error', () => undefined);
    const before = pauses.get(remoteAddress) ?? Promise.resolve();
    const own: Promise<void> = before.then(async () => {
      if (!socket.destroyed) await delay(APART_MS);
      if (pauses.get(remoteAddress) === own) pauses.delete(remoteAddress);
    });
    pauses.set(remoteAddress, own);
    await before;
    return socket.destroyed ? undefined : handshake(socket);
  };
}
