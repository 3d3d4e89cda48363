import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { BrokerServerOptions } from '@milena/broker-server';
import type { NodeConfig } from '@milena/config';
import { decodeText } from '@milena/model/text';
import { openObjectStore } from '@milena/object-store';
import type { Cipher, ObjectStore } from '@milena/platform';
import { createSecretCipher } from '@milena/platform-node';

/** The object stores of a broker, and the ciphers of its backups. All are undefined if tiered storage is disabled. */
export type RemoteStores = Pick<
  BrokerServerOptions,
  'remoteStore' | 'restoreStore' | 'backupCipher' | 'oldBackupCipher'
>;

type UrlKey = 'remote.log.storage.url' | 'remote.log.restore.url';
type SecretKey = 'remote.log.backup.encryption.key' | 'remote.log.backup.encryption.old.key';

/** The exit code 2 stands for an invalid configuration, after which systemd does not restart the broker. */
function invalidConfig(message: string): Error {
  return Object.assign(new Error(message), { exitCode: 2 });
}

function readCa(server: NodeConfig['server']): string | undefined {
  const path = server.string('remote.log.storage.s3.ca.location');
  if (path === undefined) return undefined;
  try {
    // OpenSSL does not end a line at a carriage return.
    const pem = decodeText(readFileSync(path), path).replace(/\r\n?/g, '\n');
    // Node ignores a CA that is no certificate, and every request would then fail with a misleading error.
    new X509Certificate(pem);
    return pem;
  } catch (cause) {
    throw invalidConfig(
      `cannot read a PEM certificate from remote.log.storage.s3.ca.location=${path}: ${(cause as Error).message}`,
    );
  }
}

function openStore(server: NodeConfig['server'], key: UrlKey): ObjectStore | undefined {
  const url = server.string(key);
  if (url === undefined) return undefined;
  const s3 = {
    endpoint: server.string('remote.log.storage.s3.endpoint'),
    region: server.string('remote.log.storage.s3.region'),
    isPathStyle: server.boolean('remote.log.storage.s3.path.style'),
    ca: readCa(server),
  };
  try {
    return openObjectStore({ url, s3, timeoutMs: server.number('remote.log.storage.timeout.ms') });
  } catch (cause) {
    throw invalidConfig(`cannot use ${key}=${url}: ${(cause as Error).message}`);
  }
}

function openCipher(server: NodeConfig['server'], key: SecretKey): Cipher | undefined {
  const secret = server.string(key);
  if (secret === '') throw invalidConfig(`${key} must not be empty`);
  return secret === undefined ? undefined : createSecretCipher(secret);
}

/** Opens the configured object stores, without accessing them. Throws an error that names the config if one is invalid. */
export function openRemoteStores({ server }: Pick<NodeConfig, 'server'>): RemoteStores {
  if (!server.boolean('remote.log.storage.system.enable'))
    return { remoteStore: undefined, restoreStore: undefined, backupCipher: undefined, oldBackupCipher: undefined };
  const remoteStore = openStore(server, 'remote.log.storage.url');
  const restoreStore = openStore(server, 'remote.log.restore.url');
  if (remoteStore === undefined)
    throw invalidConfig('remote.log.storage.system.enable=true needs remote.log.storage.url');
  const backupCipher = openCipher(server, 'remote.log.backup.encryption.key');
  const oldBackupCipher = openCipher(server, 'remote.log.backup.encryption.old.key');
  if (backupCipher === undefined && oldBackupCipher !== undefined)
    throw invalidConfig('remote.log.backup.encryption.old.key needs remote.log.backup.encryption.key');
  if (restoreStore === undefined) return { remoteStore, restoreStore, backupCipher, oldBackupCipher };
  if (restoreStore.url === remoteStore.url)
    return { remoteStore, restoreStore: remoteStore, backupCipher, oldBackupCipher };
  const both = `remote.log.restore.url=${restoreStore.url} and remote.log.storage.url=${remoteStore.url}`;
  if (restoreStore.url.split(':')[0] !== remoteStore.url.split(':')[0]) {
    throw invalidConfig(`${both} must both be in S3 or both be directories, because a restore copies within the store`);
  }
  if (remoteStore.url.startsWith(`${restoreStore.url}/`) || restoreStore.url.startsWith(`${remoteStore.url}/`)) {
    throw invalidConfig(`${both} must be equal, or else neither may contain the other`);
  }
  return { remoteStore, restoreStore, backupCipher, oldBackupCipher };
}
