// Starts Apache ZooKeeper from its published jars, with fresh data. It is the reference for the shim's responses.
import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { fourLetters } from './clients/zkcli.ts';
import { zookeeperClassPath } from './prerequisites.ts';
import { until } from './process.ts';
import { reservePort, writeProperties, type AnyProperties } from './properties.ts';
import { temporaryDirectory } from './temporary-directory.ts';

const host = '127.0.0.1';
const readyWithinMs = 60_000;
/** Full JIT optimization costs a short-lived JVM more than it gains. */
const briefly = ['-XX:TieredStopAtLevel=1'];

/**
 * Starts one server or an ensemble, and resolves when they serve. `set` adds to their configuration, `javaOptions` are
 * for benchmarks. Their data is in a new directory in `parent`. `stop` also deletes it.
 */
export async function startApacheZookeeper({
  set = {},
  servers: count = 1,
  javaOptions = briefly,
  parent,
}: { set?: AnyProperties; servers?: number; javaOptions?: readonly string[] | undefined; parent?: string } = {}) {
  const directory = temporaryDirectory('apache-zookeeper', parent);
  const servers = [];
  for (let id = 1; id <= count; id += 1)
    servers.push({ id, port: await reservePort(), ports: `${await reservePort()}:${await reservePort()}` });
  const members = servers.map(({ id, ports }): [string, string] => [`server.${id}`, `${host}:${ports}`]);
  const ensemble = count === 1 ? {} : { initLimit: '10', syncLimit: '5', ...Object.fromEntries(members) };
  const started = servers.map(
    (server) => new ApacheZookeeper(server, { directory, set: { ...ensemble, ...set }, javaOptions }),
  );
  const stop = async () => {
    await Promise.all(started.map((server) => server.kill()));
    rmSync(directory, { recursive: true, force: true });
  };
  try {
    await Promise.all(started.map((server) => server.isReady()));
  } catch (error) {
    await stop();
    throw error;
  }
  return { servers: started, address: started.map(({ address }) => address).join(','), stop };
}

class ApacheZookeeper {
  readonly address: string;
  readonly #command: string[];
  #process!: ChildProcessByStdio<null, null, Readable>;
  #log = '';

  constructor(
    { id, port }: { id: number; port: number },
    { directory, set, javaOptions }: { directory: string; set: AnyProperties; javaOptions: readonly string[] },
  ) {
    this.address = `${host}:${port}`;
    const dataDir = join(directory, `${id}`);
    mkdirSync(dataDir);
    writeFileSync(join(dataDir, 'myid'), `${id}`);
    const config = join(directory, `${id}.cfg`);
    writeProperties(config, {
      dataDir,
      clientPort: `${port}`,
      clientPortAddress: host,
      tickTime: '2000',
      'admin.enableServer': 'false',
      '4lw.commands.whitelist': '*',
      ...set,
    });
    const main = ['-cp', zookeeperClassPath(), 'org.apache.zookeeper.server.quorum.QuorumPeerMain', config];
    this.#command = ['-Xmx512m', ...javaOptions, ...main];
    this.start();
  }

  /** Starts or restarts the server on its existing data. */
  start() {
    this.#process = spawn('java', this.#command, { stdio: ['ignore', 'ignore', 'pipe'] });
    this.#process.stderr.on('data', (chunk) => (this.#log = `${this.#log}${chunk}`.slice(-4_000)));
  }

  get pid() {
    return this.#process.pid!;
  }

  /** The server's mode: leader, follower or standalone. Undefined while it is not serving. */
  async mode() {
    const response = await fourLetters(this.address, 'srvr').catch(() => '');
    return /^Mode: (\w+)$/m.exec(response)?.[1];
  }

  isReady() {
    return until('Apache ZooKeeper to start', readyWithinMs, () => {
      if (this.#hasEnded()) throw new Error(`it has ended\n${this.#log}`);
      return this.mode();
    });
  }

  kill() {
    this.#process.kill('SIGKILL');
    return until('Apache ZooKeeper to end', 10_000, () => this.#hasEnded());
  }

  #hasEnded() {
    return this.#process.exitCode !== null || this.#process.signalCode !== null;
  }
}
