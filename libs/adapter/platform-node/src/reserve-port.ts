import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';

const LOOPBACK = '127.0.0.1';

/** A range of ports, from `first` inclusive to `end` exclusive. */
type PortRange = readonly [first: number, end: number];

/**
 * Ports below the ephemeral range for outgoing connections, which starts at 32768 on Linux and 49152 elsewhere. Browsers and
 * `fetch` refuse port 10080.
 */
const NON_EPHEMERAL_PORTS: PortRange = [10_081, 32_768];

/**
 * Reserves a free TCP port on loopback for the lifetime of this process. No other caller on this machine gets the port,
 * even while nothing listens on it, so a node that starts later or restarts finds it free. Throws if no port is free.
 *
 * The reservation is a UDP socket bound to the same port number. It does not interfere with TCP listeners, and the
 * operating system releases it when the process exits.
 */
export async function reservePort([first, end]: PortRange = NON_EPHEMERAL_PORTS): Promise<number> {
  const count = end - first;
  const from = randomInt(count);
  for (let step = 0; step < count; step += 1) {
    const port = first + ((from + step) % count);
    if (await reserve(port)) return port;
  }
  throw new Error(`no free port between ${first} and ${end - 1}`);
}

/** Reserves `count` ports with `reservePort`. */
export function reservePorts(count: number): Promise<readonly number[]> {
  return Promise.all(Array.from({ length: count }, () => reservePort()));
}

/**
 * Tries to listen on a port. Returns the error code (`EADDRINUSE`, `EACCES`), or undefined if the port is available.
 */
export async function portProblem(host: string, port: number): Promise<string | undefined> {
  const server = createServer((caller) => caller.destroy());
  try {
    await once(server.listen({ host, port, exclusive: true }), 'listening');
    await once(server.close(), 'close');
    return undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? String(error);
  }
}

async function reserve(port: number): Promise<boolean> {
  const reservation = createSocket('udp4').unref();
  // Reserve first and probe afterwards: the probe briefly occupies the TCP port, which could disturb its owner.
  const isOurs = await new Promise<boolean>((resolve) => {
    reservation.on('error', () => resolve(false));
    reservation.bind({ address: LOOPBACK, port, exclusive: true }, () => resolve(true));
  });
  if (isOurs && (await portProblem(LOOPBACK, port)) === undefined) return true;
  reservation.close();
  return false;
}
