import { X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import { SERVER_KEYS } from '@milena/config-schema';
import type { Logger } from '@milena/platform';
import { earliestExpiryMs } from './earliest-expiry';
import { isJks, jksKeystore, jksTruststore } from './jks-content';
import { peerCertificate } from './peer-certificate';
import { pkcs12Keystore, pkcs12Truststore } from './pkcs12-content';
import { hasCertificate, pemContent, readPemFile, withOwnCertificateFirst, type StoreContent } from './store-content';

/** Returns the value of one of Kafka's `ssl.*` config keys, for a listener or a client. */
export type SslKeys = (key: Extract<keyof typeof SERVER_KEYS, `ssl.${string}`>) => string | undefined;

/** The TLS options and secure context built from one version of the keystore and truststore. */
export interface LoadedStores {
  readonly options: SecureContextOptions;
  readonly context: SecureContext;
}

/** When the first certificate of a store expires. */
export interface StoreExpiry {
  readonly store: 'keystore' | 'truststore';
  /** Milliseconds since the epoch. */
  readonly expiresMs: number;
}

const CHECK_INTERVAL_MS = 1_000;
const STORES = ['ssl.keystore', 'ssl.truststore'] as const;

function fileContent(keys: SslKeys, store: (typeof STORES)[number], path: string): StoreContent {
  if (keys(`${store}.type`)?.toUpperCase() === 'PEM') return readPemFile(path);
  const bytes = readFileSync(path);
  const password = keys(`${store}.password`);
  if (store === 'ssl.truststore') return (isJks(bytes) ? jksTruststore : pkcs12Truststore)(bytes, password);
  if (!isJks(bytes)) return pkcs12Keystore(bytes, password);
  return jksKeystore(bytes, { store: password, key: keys('ssl.key.password') });
}

function readStore(
  keys: SslKeys,
  store: (typeof STORES)[number],
  inline: readonly (string | undefined)[],
): StoreContent | undefined {
  const path = keys(`${store}.location`);
  if (!path && !inline.some(Boolean)) return undefined;
  try {
    const content = path ? fileContent(keys, store, path) : pemContent(inline.join('\n'));
    if (!hasCertificate(content)) throw new Error('the store contains no certificate');
    return store === 'ssl.keystore' ? withOwnCertificateFirst(content, keys('ssl.key.password') ?? '') : content;
  } catch (cause) {
    throw new Error(
      `failed to load ${store} ${path ?? 'from the inline PEM configuration'}: ${(cause as Error).message}`,
    );
  }
}

/** Converts a Java (IANA) cipher suite name to OpenSSL's, which differs for the TLS 1.2 suites. */
function opensslName(suite: string): string {
  if (!suite.includes('_WITH_')) return suite;
  return suite.replace(/^TLS_(RSA_)?|WITH_|CBC_|(?<=POLY1305)_SHA256|(?<=AES)_/g, '').replaceAll('_', '-');
}

function load(keys: SslKeys): LoadedStores {
  const own = readStore(keys, 'ssl.keystore', [keys('ssl.keystore.key'), keys('ssl.keystore.certificate.chain')]);
  const trusted = readStore(keys, 'ssl.truststore', [keys('ssl.truststore.certificates')]);
  const versions = keys('ssl.enabled.protocols') || SERVER_KEYS['ssl.enabled.protocols'].default;
  const options: SecureContextOptions = {
    ...(own && { key: own.key, cert: own.certificates.join(''), passphrase: keys('ssl.key.password') ?? '' }),
    // As in Java, every certificate in the truststore is trusted, even if it is not a root CA.
    ...(trusted && { ca: [...trusted.certificates], allowPartialTrustChain: true }),
    minVersion: versions.includes('TLSv1.2') ? 'TLSv1.2' : 'TLSv1.3',
    maxVersion: versions.includes('TLSv1.3') ? 'TLSv1.3' : 'TLSv1.2',
    ciphers: keys('ssl.cipher.suites')
      ?.match(/[\w-]+/g)
      ?.map(opensslName)
      .join(':'),
  };
  try {
    return { options, context: createSecureContext(options) };
  } catch (cause) {
    throw new Error(
      `failed to load ssl.keystore; check ssl.cipher.suites and the size of the key: ${(cause as Error).message}`,
    );
  }
}

export interface KeyStoresOptions {
  /**
   * Called at every load with the URIs in the keystore's certificate, or none without a keystore. Throws to reject the
   * keystore.
   */
  readonly checkUris: (uris: readonly string[]) => void;
  /** Monotonic clock, milliseconds. */
  readonly nowMs: () => number;
}

/**
 * A keystore and a truststore that are reloaded when their files change. Open connections keep their original
 * certificates.
 */
export class KeyStores {
  #loaded: LoadedStores;
  #stamp: string;
  /** Computed on first use after each load, because a truststore can have hundreds of certificates. */
  #expiries: readonly StoreExpiry[] | undefined;
  #checkedAtMs = -Infinity;

  /** Throws an error that names the store if one cannot be loaded. */
  constructor(
    readonly keys: SslKeys,
    private readonly logger: Logger,
    private readonly options: KeyStoresOptions,
  ) {
    this.#stamp = this.#stampNow();
    this.#loaded = this.#load();
  }

  /**
   * Returns the current stores, checking the files at most once per second. Returns the same object until a file
   * changes.
   */
  current(): LoadedStores {
    const nowMs = this.options.nowMs();
    if (nowMs - this.#checkedAtMs < CHECK_INTERVAL_MS) return this.#loaded;
    this.#checkedAtMs = nowMs;
    const stamp = this.#stampNow();
    if (stamp === this.#stamp) return this.#loaded;
    this.#stamp = stamp;
    try {
      this.#loaded = this.#load();
      this.#expiries = undefined;
      this.logger.info('reloaded TLS certificates');
    } catch (error) {
      this.logger.error('failed to reload TLS certificates; the previous ones stay in use', {
        reason: (error as Error).message,
      });
    }
    return this.#loaded;
  }

  /** Returns the expiry of each configured store, for the certificates that a new connection would use. */
  expiries(): readonly StoreExpiry[] {
    const { cert, ca } = this.current().options;
    const expiryOf = (store: StoreExpiry['store'], pem: typeof ca): StoreExpiry[] => {
      const expiresMs = earliestExpiryMs([pem].flat().join(''));
      return expiresMs === undefined ? [] : [{ store, expiresMs }];
    };
    return (this.#expiries ??= [...expiryOf('keystore', cert), ...expiryOf('truststore', ca)]);
  }

  #load(): LoadedStores {
    const loaded = load(this.keys);
    const { cert } = loaded.options;
    this.options.checkUris(typeof cert === 'string' ? peerCertificate(new X509Certificate(cert)).uris : []);
    return loaded;
  }

  #stampNow(): string {
    const stampOf = (path = ''): string => {
      try {
        const { ino, ctimeMs, size } = statSync(path);
        return `${ino} ${ctimeMs} ${size}`;
      } catch {
        return 'none';
      }
    };
    return STORES.map((store) => stampOf(this.keys(`${store}.location`))).join();
  }
}
