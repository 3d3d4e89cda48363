// Faults of a volume.
import {
  closeSync,
  fsyncSync,
  globSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { basename, join, relative } from 'node:path';
import { seededRandom, type SeededRandom } from '../../conformance/harness/seeded-random.ts';
import { run } from '../../conformance/harness/process.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Node } from '../cluster/node.ts';
import { sleepSeconds, waitFor } from '../wait-for.ts';
import type { Fault, Running } from './events.ts';
import { cutOff } from './network-events.ts';
import { recordEffect } from './observe-effect.ts';
import { stopNode } from './process-events.ts';

/** Creates and deletes a file on the volume, and returns `done` or the error code. */
function probeWrite({ volume }: Node) {
  const path = join(volume!.directory, 'probe');
  return writeFile(path, 'probe')
    .then(() => rm(path))
    .then(
      () => 'done',
      (error: NodeJS.ErrnoException) => error.code ?? error.message,
    );
}

async function dropVolume(node: Node, cluster: Cluster) {
  await node.volume!.drop();
  recordEffect(cluster, node, { of: 'failed-disk', write: await probeWrite(node) });
}

const segmentBytesOf = ({ logDirectory }: Node) =>
  globSync(join(logDirectory, '**', '*.log')).reduce((sum, path) => sum + statSync(path).size, 0);

/** Each of these makes a node fail, and returns the function that brings it back. */
export const DISK_FAULTS = {
  /** The host falls silent, without closing a connection, and loses what it has not synced. */
  async 'power-failure'(node, cluster) {
    const reconnect = await cutOff({ cluster, node, how: 'drop', peers: 'nodes and clients' });
    node.signal('SIGSTOP');
    await dropVolume(node, cluster);
    await stopNode(node, cluster, 'SIGKILL');
    return async () => {
      await node.volume!.remount();
      await reconnect();
      node.start();
    };
  },
  /** The volume fails under the running service, and returns without what was not synced. The host does not reboot. */
  async 'drop-volume'(node, cluster) {
    node.mayExit = true;
    await dropVolume(node, cluster);
    return async () => {
      await node.stop('SIGKILL');
      node.mayExit = false;
      await node.volume!.remount();
      node.start();
    };
  },
  async 'replace-disk'(node, cluster) {
    await stopNode(node, cluster, 'SIGKILL');
    const bytesBefore = segmentBytesOf(node);
    await cluster.replaceDisk(node);
    recordEffect(cluster, node, { of: 'empty-disk', bytesBefore, bytesAfter: segmentBytesOf(node) });
    return () => cluster.startOnNewDisk(node);
  },
  async 'freeze-disk'(node, cluster) {
    await run('fsfreeze', ['--freeze', node.volume!.directory]);
    const written = probeWrite(node);
    return async () => {
      recordEffect(cluster, node, { of: 'frozen-disk', write: await Promise.race([written, 'pending']) });
      await run('fsfreeze', ['--unfreeze', node.volume!.directory]);
      await written;
    };
  },
  /** Writes take up to half a second, which is far from a stall, so the node must go on leading. */
  async 'slow-disk'(node, cluster) {
    let isSlow = true;
    const stutter = async () => {
      for (let isFirst = true; isSlow; isFirst = false) {
        await run('fsfreeze', ['--freeze', node.volume!.directory]);
        const written = probeWrite(node);
        await sleepSeconds(0.5);
        if (isFirst)
          recordEffect(cluster, node, { of: 'frozen-disk', write: await Promise.race([written, 'pending']) });
        await run('fsfreeze', ['--unfreeze', node.volume!.directory]);
        await written;
      }
    };
    const stuttering = stutter();
    await Promise.race([stuttering, sleepSeconds(0.5)]);
    return () => {
      isSlow = false;
      return stuttering;
    };
  },
  /** Another program uses up the volume. Milena exits once its metadata log has no space, and Apache Kafka at once. */
  async 'fill-disk'(node, cluster) {
    const filler = join(node.volume!.directory, 'filler');
    node.mayExit = true;
    const script = 'fallocate -l $(($(df -B1 --output=avail "$1" | tail -1) - 4000000)) "$0"; cat /dev/zero >> "$0"';
    const options = { anyExit: true, env: { LC_ALL: 'C' } };
    const { stderr } = await run('sh', ['-c', script, filler, node.volume!.directory], options);
    // A later write might succeed, because retention frees space at any time.
    const write = /^cat: .*No space left on device/m.test(stderr) ? 'ENOSPC' : stderr;
    recordEffect(cluster, node, { of: 'full-disk', write });
    return async () => {
      rmSync(filler);
      // A node that is about to exit needs a moment for that.
      await sleepSeconds(3);
      node.mayExit = false;
      // A supervisor may have given up on some of its brokers.
      if (node.ids.length > 1) node.signalSupervisor('SIGHUP');
      node.start();
    };
  },
} satisfies Record<string, Fault>;

/** Chooses first a kind of file and then a file, so that the few files of most kinds are hit too. */
function chooseFile(directory: string, random: SeededRandom) {
  const paths = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .sort();
  const kindOf = (path: string) => `${path.includes('__cluster_metadata')} ${basename(path).replaceAll(/\d+/g, '')}`;
  const kinds = Map.groupBy(paths, kindOf);
  return random.pick(random.pick([...kinds.values(), paths.filter((path) => path.endsWith('.log'))]));
}

function countChangedBits(before: Buffer, after: Buffer) {
  let count = 0;
  for (let at = 0; at < before.length; at += 1)
    for (let bits = before[at]! ^ after[at]!; bits !== 0; bits &= bits - 1) count += 1;
  return count;
}

/** Flips one bit of a file on disk. Returns the file's path, and how many bits differ when the file is read again. */
function flipRandomBit(directory: string, random: SeededRandom) {
  for (;;) {
    const path = chooseFile(directory, random);
    const bytes = readFileSync(path);
    // Index files are preallocated with zeros.
    const usedBytes = bytes.findLastIndex((byte) => byte !== 0) + 1;
    if (usedBytes === 0) continue;
    const position = random.below(usedBytes);
    const file = openSync(path, 'r+');
    writeSync(file, Buffer.of(bytes[position]! ^ (1 << random.below(8))), 0, 1, position);
    fsyncSync(file);
    closeSync(file);
    return { path: relative(directory, path), position, changedBits: countChangedBits(bytes, readFileSync(path)) };
  }
}

/**
 * Flips a bit while the node is stopped. The operator then follows docs/operate/data-corruption.md: replace the disk of
 * a node that does not start, and verify the topic, which starts the repair.
 */
export async function flipBit({ cluster, node, draw, note }: Running<'flip-bit'>) {
  await stopNode(node, cluster, 'SIGTERM');
  const { path, position, changedBits } = flipRandomBit(node.logDirectory, seededRandom(draw));
  recordEffect(cluster, node, { of: 'bit-flip', changedBits });
  note(`flipped a bit of byte ${position} in ${path}`);
  node.mayExit = true;
  const { brokerExitCount } = node;
  const hasFailed = () => !node.isRunning || node.brokerExitCount > brokerExitCount;
  node.start();
  await waitFor(() => (hasFailed() ? undefined : cluster.system.whyNotReady(node, cluster.operator)));
  if (hasFailed()) {
    note(`${node.name} did not start, so the operator replaced its disk`);
    await node.stop('SIGTERM');
    await cluster.replaceDisk(node);
    await cluster.startOnNewDisk(node);
  }
  node.mayExit = false;
  await cluster.waitUntilHealthy();
  const [, topic] = /^(?:brokers\/\d+\/)?(?!__cluster_metadata)([^/]+)-\d+\//.exec(path) ?? [];
  if (topic === undefined) return;
  await waitFor(async () => {
    const { code, stdout, stderr } = await cluster.operator.milena(['topic', 'verify', topic], { anyExit: true });
    return code === 0 ? undefined : `${topic} is not repaired: ${stdout}${stderr}`;
  });
}
