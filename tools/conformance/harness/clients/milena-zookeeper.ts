// Milena's own ZooKeeper client, bundled from its sources, as brokers and controllers use it.
import { join } from 'node:path';
import type * as PacketSockets from '@milena/packet-sockets';
import type { Platform } from '@milena/platform';
import type * as Zookeeper from '@milena/zookeeper';
import type * as ZookeeperDriver from '@milena/zookeeper-driver';
import { build } from 'esbuild';
import { root } from '../cluster.ts';

const exported = {
  'core/zookeeper/src/index': ['callTo', 'CREATOR_ACL', 'parseConnectString'],
  'adapter/packet-sockets/src/index': ['createPacketConnector'],
  'server/zookeeper-driver/src/index': ['pipelineCalls', 'openZookeeperSession'],
  'adapter/platform-node/src/node-clock': ['nodeClock'],
  'adapter/platform-node/src/node-timers': ['nodeTimers'],
  'adapter/platform-node/src/node-random': ['createNodeRandom'],
  'foundation/platform/src/index': ['silentLogger'],
};

/** What the bundle of `exported` exports. */
type Libs = Pick<typeof Zookeeper, 'callTo' | 'CREATOR_ACL' | 'parseConnectString'> &
  Pick<typeof PacketSockets, 'createPacketConnector'> &
  Pick<typeof ZookeeperDriver, 'pipelineCalls' | 'openZookeeperSession'> & {
    nodeClock: Platform['clock'];
    nodeTimers: Platform['timers'];
    createNodeRandom: () => Platform['random'];
    silentLogger: Platform['logger'];
  };

export type MilenaZookeeperClient = Awaited<ReturnType<typeof loadMilenaClient>>;

let loaded: Promise<Libs> | undefined;

/** Bundled once, for all cases that run at the time. */
function loadLibs() {
  loaded ??= bundle();
  return loaded;
}

async function bundle(): Promise<Libs> {
  const contents = Object.entries(exported).map(([file, names]) => `export { ${names} } from './libs/${file}';`);
  const outfile = join(root, 'dist', 'conformance', 'zookeeper-client.mjs');
  await build({
    stdin: { contents: contents.join('\n'), resolveDir: root, loader: 'ts' },
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    conditions: ['@milena/source'],
    external: ['@node-rs/crc32'],
    logLevel: 'error',
  });
  return import(outfile);
}

/** Loads `callTo`, `CREATOR_ACL`, `pipelineCalls` and `open`, whose sessions record their events in `events`. */
export async function loadMilenaClient() {
  const { callTo, CREATOR_ACL, pipelineCalls, ...libs } = await loadLibs();
  const platform = {
    clock: libs.nodeClock,
    timers: libs.nodeTimers,
    random: libs.createNodeRandom(),
    logger: libs.silentLogger,
  };

  /** `digest` is `user:password`; the rest are options of `openZookeeperSession`. */
  function open(
    address: string,
    { digest, ...options }: { digest?: string } & Partial<ZookeeperDriver.ZookeeperSessionOptions> = {},
  ) {
    const events: string[] = [];
    const parsed = libs.parseConnectString(address);
    if (!parsed.ok) throw new Error(`invalid ZooKeeper address: ${address}`);
    const session = libs.openZookeeperSession({
      platform,
      connector: libs.createPacketConnector(),
      address: parsed.value,
      timeoutMs: 18_000,
      credentials: digest === undefined ? [] : [{ scheme: 'digest', credentials: Buffer.from(digest) }],
      onWatchEvent: ({ type, path }) => events.push(`${type} ${path}`),
      onEnded: (why) => events.push(why),
      ...options,
    });
    const request: typeof session.request = (call) => session.request(call);
    return { session, events, request };
  }
  return { callTo, CREATOR_ACL, pipelineCalls, open };
}
