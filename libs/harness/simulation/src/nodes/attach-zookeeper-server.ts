import type { Uuid } from '@milena/model';
import { ZookeeperServer, type ZookeeperServerOptions, type ZookeeperSettings } from '@milena/zookeeper-server';
import { serveZookeeperClients } from '../clients/serve-zookeeper-clients';
import type { ProcessIncarnation } from '../machine';
import type { World } from '../world';
import { plantInClients, type ShimBug } from './planted/planted-shim';

/** The client port of the ZooKeeper shims. */
export const ZOOKEEPER_PORT = 2181;

/** Shim settings. Session timeouts are short, so that many sessions expire in a run. */
const SETTINGS: ZookeeperSettings = {
  version: '3.8.4-simulation',
  tickMs: 750,
  sessionTimeouts: { minMs: 1_500, maxMs: 6_000 },
  staleReadsMs: 2_000,
  watchLimits: { watcherBytesMax: 1_000_000, totalBytesMax: 10_000_000 },
  hiddenListener: 'INTERNAL',
  kafkaChroot: '/',
  superUsers: '',
  hasAuthorizer: false,
  allowsWithoutAcl: false,
  enabledWords: [],
  configuration: {},
  environment: {},
};

/** Options of `attachZookeeperServer`. */
export interface AttachZookeeperServerOptions extends Pick<
  ZookeeperServerOptions,
  'metadataLog' | 'controllerChannel'
> {
  readonly world: World;
  readonly incarnation: ProcessIncarnation;
  readonly clusterId: Uuid;
  /** A bug to plant. */
  readonly bug?: ShimBug | undefined;
}

/** Starts the production ZooKeeper server on the metadata log of one incarnation. */
export function attachZookeeperServer(options: AttachZookeeperServerOptions): void {
  const { world, incarnation, metadataLog, controllerChannel, clusterId, bug } = options;
  const { platform, network } = incarnation;
  const server = new ZookeeperServer({
    platform,
    settings: SETTINGS,
    metadataLog,
    snapshotTriggers: { recordBytesMax: Infinity, intervalMs: 0 },
    controllerChannel,
    sha1: (bytes) => bytes,
    role: () => ({ mode: 'observer' }),
    onFollowing: () => undefined,
  });
  const host = network.server(ZOOKEEPER_PORT);
  const accept = plantInClients((client) => server.accept(client), bug);
  serveZookeeperClients({ host, accept, nowMs: () => world.time.nowMs() });
  server.start(clusterId);
  host.start();
}
