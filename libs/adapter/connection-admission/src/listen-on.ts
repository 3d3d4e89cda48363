import { lookup } from 'node:dns';
import { isIP, type AddressInfo, type Server } from 'node:net';
import type { Endpoint } from '@milena/model';

/**
 * Makes a server listen on the address that Kafka, ZooKeeper and other Java servers bind for the same host:
 *
 * - the empty host, `0.0.0.0` and `::` bind all interfaces, IPv4 and IPv6;
 * - any other IP address binds that address;
 * - a name binds its first IPv4 address, or its first IPv6 address if it has no other. Java clients connect to IPv4
 *   addresses only if a name has any, and Node on its own would bind ::1 for `localhost`.
 *
 * Resolves to the host as given (the bound address for the empty host) and the bound port. Rejects with the system's
 * error. Like the callback of `server.listen`, the promise never settles if the server is closed first.
 */
export function listenOn(server: Server, { host, port }: Endpoint): Promise<Endpoint> {
  return new Promise((resolve, reject) => {
    const listen = (address: string | undefined): void => {
      server.once('error', reject);
      server.listen({ host: address, port }, () => {
        server.off('error', reject);
        const bound = server.address() as AddressInfo;
        resolve({ host: host === '' ? bound.address : host, port: bound.port });
      });
    };
    // Without a host, Node binds both families, or IPv4 alone on a machine without IPv6.
    if (host === '' || host === '0.0.0.0') return listen(undefined);
    if (isIP(host) !== 0) return listen(host);
    let isClosed = false;
    server.once('close', () => (isClosed = true));
    lookup(host, { all: true }, (error, addresses) => {
      if (isClosed) return;
      if (error === null) listen(addresses.find(({ family }) => family === 4)?.address ?? host);
      else reject(error);
    });
  });
}
