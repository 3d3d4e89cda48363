// The object store of a case, and the options that make a cluster of any kind use it:
//   const store = await startS3Store();
//   const cluster = await startCluster(store.clusterOptions({ controllers: 1, set: [...] }));
import { rmSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import type * as ObjectStores from '@milena/object-store';
import { loadSource } from '../../../generate/load-source.ts';
import type { ClusterOptions } from '../cluster.ts';
import { expect } from '../process.ts';
import { temporaryDirectory } from '../temporary-directory.ts';
import { startS3Proxy, type TlsIdentity } from './s3-proxy.ts';
import { BUCKET, S3_CREDENTIALS, startSeaweedfs } from './seaweedfs.ts';

const { openObjectStore }: typeof ObjectStores = await loadSource('libs/adapter/object-store/src/index.ts');

const DEFAULT_PREFIX = 'cluster';
/**
 * With these intervals, uploads, local retention and deletions happen within seconds. A deletion waits for recovery points,
 * which also upload the active segments.
 */
const SHORT_INTERVALS = [
  'remote.log.manager.task.interval.ms=500',
  'remote.log.delete.delay.ms=1000',
  'remote.log.backup.interval.ms=1000',
  'remote.log.backup.retention.ms=0',
  'log.retention.check.interval.ms=500',
  'log.segment.delete.delay.ms=500',
];

/** The `set` for the default intervals of the backup: only closed segments are uploaded, and deleted topics are retained. */
export const DEFAULT_BACKUP = ['remote.log.backup.interval.ms=300000', 'remote.log.backup.retention.ms=86400000'];

/** Waits for several rounds of retention and cleanup. A case that expects no deletion has no event to wait for. */
export const waitForDeletions = () => delay(5_000);

/** The object store of a case. */
export class TestStore {
  readonly baseUrl: string;
  readonly endpoint: string | undefined;
  readonly brokerEndpoint: string | undefined;
  /** Stops the store and deletes its objects. */
  readonly stop: () => Promise<void>;

  constructor({
    baseUrl,
    endpoint,
    brokerEndpoint,
    stop,
  }: {
    baseUrl: string;
    endpoint?: string;
    brokerEndpoint?: string;
    stop: () => Promise<void>;
  }) {
    this.baseUrl = baseUrl;
    this.endpoint = endpoint;
    this.brokerEndpoint = brokerEndpoint;
    this.stop = stop;
  }

  /** The `remote.log.storage.url` of a cluster with this prefix. */
  url(prefix = DEFAULT_PREFIX) {
    return `${this.baseUrl}/${prefix}`;
  }

  /**
   * Adds tiered storage in this store, below `prefix`, to the options of `startCluster`. Entries of `set` take precedence.
   */
  clusterOptions({ prefix, set = [], ...options }: ClusterOptions & { prefix?: string } = {}): ClusterOptions {
    const endpoint = this.brokerEndpoint === undefined ? [] : [`remote.log.storage.s3.endpoint=${this.brokerEndpoint}`];
    const store = ['remote.log.storage.system.enable=true', `remote.log.storage.url=${this.url(prefix)}`, ...endpoint];
    return { ...options, set: [...store, ...SHORT_INTERVALS, ...set] };
  }

  /** Milena's `ObjectStore` for a prefix. It bypasses the proxy, unless `endpoint` is that of the proxy. */
  open(prefix = DEFAULT_PREFIX, endpoint = this.endpoint) {
    const s3 = { endpoint, region: undefined, isPathStyle: undefined, ca: undefined };
    return openObjectStore({ url: this.url(prefix), timeoutMs: 30_000, s3 });
  }

  /** Lists the objects of the cluster with `prefix` whose keys begin with `keyPrefix`. */
  async objects(keyPrefix = '', prefix = DEFAULT_PREFIX): Promise<{ key: string; sizeBytes: number }[]> {
    const store = this.open(prefix);
    const objects: { key: string; sizeBytes: number }[] = [];
    for (let hasMore = true; hasMore;) {
      const page = await store.list(keyPrefix, objects.at(-1)?.key, new AbortController().signal);
      expect(page.ok, page.ok ? '' : page.error.message);
      objects.push(...page.value.objects);
      ({ hasMore } = page.value);
    }
    return objects;
  }
}

/** A store in SeaweedFS, with its `server` and `proxy`. */
export type S3Store = Awaited<ReturnType<typeof startS3Store>>;

/** Creates a store in a temporary directory. */
export function startDirectoryStore() {
  const directory = temporaryDirectory('milena-remote');
  const stop = async () => rmSync(directory, { recursive: true, force: true });
  return Object.assign(new TestStore({ baseUrl: pathToFileURL(directory).href, stop }), { directory });
}

/**
 * Starts SeaweedFS (`server`) and a proxy (`proxy`), which the brokers use unless `isProxied` is false. Puts the
 * credentials into the environment of this process and its children. The case must list `seaweedfs` in its `needs`.
 */
export async function startS3Store({
  isProxied = true,
  proxyHost = '127.0.0.1',
  proxyTls,
}: { isProxied?: boolean; proxyHost?: string; proxyTls?: TlsIdentity } = {}) {
  for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) delete process.env[name];
  Object.assign(process.env, S3_CREDENTIALS);
  const server = await startSeaweedfs();
  const proxy = await startS3Proxy(server.endpoint, { host: proxyHost, tls: proxyTls });
  const stop = () => (proxy.stop(), server.stop());
  const endpoints = { endpoint: server.endpoint, brokerEndpoint: (isProxied ? proxy : server).endpoint };
  return Object.assign(new TestStore({ baseUrl: `s3://${BUCKET}`, ...endpoints, stop }), { server, proxy });
}
