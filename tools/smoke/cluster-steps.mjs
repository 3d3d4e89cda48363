// The smoke test of a cluster of processes, which unlike milena-kafka uses gRPC, RocksDB and the native codecs.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { namesIn, startScript, until, WAIT_MS } from './support.mjs';

const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
const RECORDS_PER_CODEC = 1_000;
const NODES = ['--controllers', '1', '--brokers', '2', '--gateways', '0', '--shims', '0', '--registries', '0'];

/** @param {string} codec */
const recordsOf = (codec) => Array.from({ length: RECORDS_PER_CODEC }, (_, index) => `${codec} record ${index}\n`);

/** @param {number} pid */
function isRunning(pid) {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/**
 * Runs `use` with a cluster on the data directory, and then stops what is left of the cluster.
 * @param {string} main
 * @param {string} data
 * @param {(milena: (args: string, input?: string) => Promise<string>, pids: number[]) => Promise<void>} use
 */
async function withCluster(main, data, use) {
  const dev = await startScript([main, 'dev', '--json', '--any-port', '--data', data, ...NODES]);
  /** @type {import('../../apps/milena/src/dev/ready-line.ts').ReadyLine} */
  const { bootstrap, processes } = JSON.parse(dev.line);
  /** @param {string} args */
  async function milena(args, input = '') {
    const options = { timeout: WAIT_MS, env: { ...process.env, MILENA_BOOTSTRAP_SERVER: bootstrap } };
    const running = promisify(execFile)(process.execPath, [main, ...args.split(' ')], options);
    running.child.stdin?.end(input);
    return (await running).stdout;
  }
  try {
    await use(
      milena,
      processes.map(({ pid }) => pid),
    );
  } catch (error) {
    console.log(dev.log());
    throw error;
  } finally {
    await dev.stop('SIGTERM');
  }
}

/** @type {(main: string, data: string) => Promise<void>} */
async function survivesKill(main, data) {
  const records = CODECS.flatMap(recordsOf);
  const half = records.length / 2;
  const consumeHalf = `consume orders --group billing --count ${half}`;
  /** @param {string} name */
  const pathsOf = (name) =>
    readdirSync(data, { recursive: true, encoding: 'utf8' })
      .filter((path) => basename(path) === name)
      .map((path) => join(data, path));
  await withCluster(main, data, async (milena, pids) => {
    await milena('topic create orders --partitions 1 --replication-factor 2 --config min.insync.replicas=2');
    for (const codec of CODECS) await milena(`produce orders --compression ${codec}`, recordsOf(codec).join(''));
    assert.equal(await milena(consumeHalf), records.slice(0, half).join(''));
    for (const pid of pids) process.kill(pid, 'SIGKILL');
    await until('the nodes have exited', () => !pids.some(isRunning));
  });
  /** @param {string} path */
  const logOf = (path) => Buffer.concat(namesIn(path, /\.log$/).map((name) => readFileSync(join(path, name))));
  const replicas = pathsOf('orders-0').map(logOf);
  assert.ok(replicas.length === 2 && replicas.every((log) => replicas[0]?.equals(log)), 'the replicas differ');
  assert.ok(pathsOf('CURRENT').length > 0, 'no broker has created a RocksDB store');
  await withCluster(main, data, async (milena) => {
    assert.equal(await milena(consumeHalf), records.slice(half).join(''));
    assert.equal(await milena('consume orders --exit'), records.join(''));
  });
}

/**
 * Returns the steps by name. Each takes an empty directory.
 * @param {string} main The bundle of the `milena` command.
 * @returns {Record<string, (directory: string) => Promise<void>>}
 */
export const clusterSteps = (main) => ({
  'records of all codecs are replicated, and survive kill -9 of all nodes with the offset of their group': (data) =>
    survivesKill(main, data),
});
