// Apache ZooKeeper itself, on fresh data, from its published jars: the reference the shim's answers are held to.
import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fourLetters } from './clients/zkcli.mjs';
import { zookeeperClassPath } from './prerequisites.mjs';
import { until } from './process.mjs';
import { reservePort, writeProperties } from './properties.mjs';

const host = '127.0.0.1';
const readyWithinMs = 60_000;
/** Compiling for a long life costs a short one more than it gives. */
const briefly = ['-XX:TieredStopAtLevel=1'];

/**
 * Starts servers, an ensemble when they are several, and resolves when they serve. `set` adds to their configuration, and
 * `javaOptions` are for whoever measures them; `stop` removes their data too.
 */
export async function startApacheZookeeper({ set = {}, servers: count = 1, javaOptions = briefly } = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'apache-zookeeper-'));
  const servers = [];
  for (let id = 1; id <= count; id += 1)
    servers.push({ id, port: await reservePort(), ports: `${await reservePort()}:${await reservePort()}` });
  const members = servers.map(({ id, ports }) => [`server.${id}`, `${host}:${ports}`]);
  const ensemble = count === 1 ? {} : { initLimit: '10', syncLimit: '5', ...Object.fromEntries(members) };
  const started = servers.map(
    (server) => new ApacheZookeeper(server, { folder, set: { ...ensemble, ...set }, javaOptions }),
  );
  const stop = async () => {
    await Promise.all(started.map((server) => server.kill()));
    rmSync(folder, { recursive: true, force: true });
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
  #command;
  #process;
  #log = '';

  constructor({ id, port }, { folder, set, javaOptions }) {
    this.address = `${host}:${port}`;
    const dataDir = join(folder, `${id}`);
    mkdirSync(dataDir);
    writeFileSync(join(dataDir, 'myid'), `${id}`);
    const config = join(folder, `${id}.cfg`);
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

  /** Starts it, again too, on the data it has. */
  start() {
    this.#process = spawn('java', this.#command, { stdio: ['ignore', 'ignore', 'pipe'] });
    this.#process.stderr.on('data', (chunk) => (this.#log = `${this.#log}${chunk}`.slice(-4_000)));
  }

  get pid() {
    return this.#process.pid;
  }

  /** What it is in its ensemble: leader, follower, standalone; undefined while it does not serve. */
  async mode() {
    const answer = await fourLetters(this.address, 'srvr').catch(() => '');
    return /^Mode: (\w+)$/m.exec(answer)?.[1];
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
