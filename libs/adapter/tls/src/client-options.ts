import { isIP } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import type { KeyStores } from './key-stores';

/** For `tls.connect`. The server's certificate is always verified, and so is its name unless the keys say otherwise. */
export function clientOptions(stores: KeyStores, host?: string): ConnectionOptions {
  return {
    secureContext: stores.current().context,
    rejectUnauthorized: true,
    ...(host !== undefined && { host, ...(isIP(host) === 0 && { servername: host }) }),
    ...(stores.keys('ssl.endpoint.identification.algorithm') === '' && { checkServerIdentity: () => undefined }),
  };
}
