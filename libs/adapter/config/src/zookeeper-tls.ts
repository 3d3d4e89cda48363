import { readFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';
import type { ConfigProblem, ServerConfig } from '@milena/config-schema';
import { decodeText, InvalidText } from '@milena/model/text';

/** TLS settings for connections to ZooKeeper. The buffers hold PEM text. */
export interface ZookeeperTls {
  /** CA certificates that verify ZooKeeper's certificate. If not set, the default CAs of Node.js are used. */
  readonly trusted?: Buffer;
  /** The broker's private key and certificate chain. */
  readonly own?: Buffer;
  /** Password of the broker's private key. */
  readonly password?: string;
  /** Whether ZooKeeper's certificate must match its host name. */
  readonly checksHost: boolean;
}

type StoreKey = 'zookeeper.ssl.truststore' | 'zookeeper.ssl.keystore';

const SOCKET_WITH_TLS = 'org.apache.zookeeper.ClientCnxnSocketNetty';

/**
 * Reads the `zookeeper.ssl.*` configs and their files, and adds any errors to `problems`. Returns undefined if TLS is
 * disabled.
 */
export function zookeeperTls(server: ServerConfig, problems: ConfigProblem[]): ZookeeperTls | undefined {
  if (!server.boolean('zookeeper.ssl.client.enable')) return undefined;
  const socket = server.text('zookeeper.clientCnxnSocket');
  if (socket !== undefined && socket !== SOCKET_WITH_TLS) {
    const message = `must be ${SOCKET_WITH_TLS} with zookeeper.ssl.client.enable (got ${JSON.stringify(socket)})`;
    problems.push({ origin: server.origin('zookeeper.clientCnxnSocket'), key: 'zookeeper.clientCnxnSocket', message });
  }
  const trusted = storeContent(server, 'zookeeper.ssl.truststore', problems);
  const own = storeContent(server, 'zookeeper.ssl.keystore', problems);
  const password = server.text('zookeeper.ssl.keystore.password');
  checkPrivateKey(server, { own, password }, problems);
  return {
    ...(trusted === undefined ? {} : { trusted }),
    ...(own === undefined ? {} : { own }),
    ...(password === undefined ? {} : { password }),
    checksHost: server.string('zookeeper.ssl.endpoint.identification.algorithm').toUpperCase() === 'HTTPS',
  };
}

/** Reports an unusable private key at startup, instead of on every connection attempt. */
function checkPrivateKey(
  server: ServerConfig,
  { own, password }: { readonly own: Buffer | undefined; readonly password: string | undefined },
  problems: ConfigProblem[],
): void {
  if (own === undefined) return;
  try {
    createSecureContext({ key: own, cert: own, ...(password === undefined ? {} : { passphrase: password }) });
  } catch (error) {
    const key = 'zookeeper.ssl.keystore.location';
    problems.push({
      origin: server.origin(key),
      key,
      message: `failed to load the private key and certificate: ${(error as Error).message}`,
    });
  }
}

/**
 * Reads a keystore or truststore file. As in ZooKeeper, its type is the configured one, or else the file name
 * extension.
 */
function storeContent(server: ServerConfig, store: StoreKey, problems: ConfigProblem[]): Buffer | undefined {
  const key = `${store}.location` as const;
  const path = server.string(key);
  if (path === undefined) return undefined;
  const reject = (message: string): undefined => void problems.push({ origin: server.origin(key), key, message });
  const type = server.string(`${store}.type`) ?? /\.(\w+)$/.exec(path)?.[1] ?? 'unknown';
  if (type.toUpperCase() !== 'PEM') return reject(`is a store of type ${type}; only PEM is supported`);
  try {
    // OpenSSL does not end a line at a carriage return.
    const content = Buffer.from(decodeText(readFileSync(path), path).replace(/\r\n?/g, '\n'));
    return store === 'zookeeper.ssl.keystore' || content.includes('CERTIFICATE-----')
      ? content
      : reject('contains no PEM certificate');
  } catch (error) {
    if (error instanceof InvalidText) return reject(error.message);
    return reject(`${path} cannot be read (${(error as NodeJS.ErrnoException).code ?? String(error)})`);
  }
}
