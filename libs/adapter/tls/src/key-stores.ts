import { X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls';
import { SERVER_KEYS } from '@milena/config-schema';
import type { Logger } from '@milena/platform';
import { isJks, jksKeystore, jksTruststore } from './jks-content';
import { peerCertificate } from './peer-certificate';
import { pemContent, pkcs12Content, type StoreContent } from './store-content';

/** Gives the text of one of Kafka's `ssl.*` keys, of a listener or a client. */
export type SslKeys = (key: Extract<keyof typeof SERVER_KEYS, `ssl.${string}`>) => string | undefined;

/** Keys and trust as they are at one time. */
export interface Loaded {
  readonly options: SecureContextOptions;
  readonly context: SecureContext;
}

const LOOK_EVERY_MS = 1_000;
const STORES = ['ssl.keystore', 'ssl.truststore'] as const;

function binaryContent(keys: SslKeys, store: (typeof STORES)[number], bytes: Buffer): StoreContent {
  const password = keys(`${store}.password`);
  if (!isJks(bytes)) return pkcs12Content(bytes, password);
  if (store === 'ssl.truststore') return jksTruststore(bytes, password);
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
    const bytes = path ? readFileSync(path) : Buffer.from(inline.join('\n'));
    const isPem = !path || keys(`${store}.type`)?.toUpperCase() === 'PEM';
    const content = isPem ? pemContent(bytes.toString()) : binaryContent(keys, store, bytes);
    if (content.certificates.length === 0) throw new Error('there is no certificate in it');
    if (store === 'ssl.keystore' && content.key === undefined) throw new Error('there is no private key in it');
    return content;
  } catch (cause) {
    throw new Error(`${store} ${path ?? 'of the configuration'} cannot be used: ${(cause as Error).message}`);
  }
}

/** Java has the names of the standard; OpenSSL has its own for the suites of TLS 1.2. */
function opensslName(suite: string): string {
  if (!suite.includes('_WITH_')) return suite;
  return suite.replace(/^TLS_(RSA_)?|WITH_|CBC_|(?<=POLY1305)_SHA256|(?<=AES)_/g, '').replaceAll('_', '-');
}

function load(keys: SslKeys): Loaded {
  const own = readStore(keys, 'ssl.keystore', [keys('ssl.keystore.key'), keys('ssl.keystore.certificate.chain')]);
  const trusted = readStore(keys, 'ssl.truststore', [keys('ssl.truststore.certificates')]);
  const versions = keys('ssl.enabled.protocols') || SERVER_KEYS['ssl.enabled.protocols'].default;
  const options: SecureContextOptions = {
    ...(own && { key: own.key, cert: own.certificates.join(''), passphrase: keys('ssl.key.password') ?? '' }),
    // As in Java, what is in a truststore is trusted, root or not.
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
      `ssl.keystore cannot be used, with this ssl.key.password and these suites: ${(cause as Error).message}`,
    );
  }
}

/** Optional settings of KeyStores. */
export interface KeyStoresOptions {
  /** Gets the URIs in the keystore's certificate at every load, none without a keystore. Throws to reject the keystore. */
  readonly checkUris?: (uris: readonly string[]) => void;
  /** Monotonic clock, milliseconds. */
  readonly nowMs?: () => number;
}

/** A keystore and a truststore. Connections that are open keep what they began with. */
export class KeyStores {
  #loaded: Loaded;
  #stamp: string;
  #lookedAtMs = -Infinity;

  /** Throws with the store that cannot be used. */
  constructor(
    readonly keys: SslKeys,
    private readonly logger: Logger,
    private readonly options: KeyStoresOptions = {},
  ) {
    this.#stamp = this.#stampNow();
    this.#loaded = this.#load();
  }

  /** The same object until a file has changed. */
  current(): Loaded {
    const nowMs = this.options.nowMs?.() ?? performance.now();
    if (nowMs - this.#lookedAtMs < LOOK_EVERY_MS) return this.#loaded;
    this.#lookedAtMs = nowMs;
    const stamp = this.#stampNow();
    if (stamp === this.#stamp) return this.#loaded;
    this.#stamp = stamp;
    try {
      this.#loaded = this.#load();
      this.logger.info('certificates were read again');
    } catch (error) {
      this.logger.error('the certificates from before stay in use', { reason: (error as Error).message });
    }
    return this.#loaded;
  }

  #load(): Loaded {
    const loaded = load(this.keys);
    const { cert } = loaded.options;
    this.options.checkUris?.(typeof cert === 'string' ? peerCertificate(new X509Certificate(cert)).uris : []);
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
