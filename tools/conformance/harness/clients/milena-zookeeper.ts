// Milena's own ZooKeeper client, bundled from its sources, as brokers and controllers use it.
import { join } from 'node:path';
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

let loaded;

/** Bundled once, for all cases that run at the time. */
function loadLibs() {
  loaded ??= bundle();
  return loaded;
}

async function bundle() {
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
  function open(address: string, { digest, ...options }: { digest?: string; [option: string]: unknown } = {}) {
    const events = [];
    const session = libs.openZookeeperSession({
      platform,
      connector: libs.createPacketConnector(),
      address: libs.parseConnectString(address).value,
      timeoutMs: 18_000,
      credentials: digest === undefined ? [] : [{ scheme: 'digest', credentials: Buffer.from(digest) }],
      onWatchEvent: ({ type, path }) => events.push(`${type} ${path}`),
      onEnded: (why) => events.push(why),
      ...options,
    });
    return { session, events, request: (call) => session.request(call) };
  }
  return { callTo, CREATOR_ACL, pipelineCalls, open };
}
