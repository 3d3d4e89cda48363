import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { untilQuorum, type QuorumDescription } from '../harness/clients/controllers.ts';
import { codeOf, FailingDisk, forget } from '../harness/clients/failing-disk.ts';
import { metadataOf, readAll } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad } from '../harness/clients/load.ts';
import { disksAgree } from '../harness/clients/metadata-on-disks.ts';
import { startWriters } from '../harness/clients/metadata-writers.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  'on a full disk or a failed fsync a process exits naming path and error code, and no acknowledged write is lost';
export const needs = ['kcat', 'python', 'failingDisk'];
export const clusterKinds = ['quorum', 'secured'];
/** With TLS, the restarts need both cores to meet the bounds below. */
export const gateClusterKinds = ['quorum'];
export const tier = 'affected';
export const timeoutMs = 180_000;
export const covers = ['tools/conformance/harness/failing-disk/'];

const topic = 'synced';
const partitions = 3;
const endsWithinMs = 20_000;
/** A broker that exits before it has consented to fast fencing costs its session timeout of 9 s. */
const goesOnWithinMs = 15_000;
const comesBackWithinMs = 40_000;

interface Node {
  role: 'controller' | 'broker';
  id: number;
}

/** A fault in some `files` of one node. `provoke` makes the node write them, and returns a function that undoes that. */
interface Cell {
  what: string;
  role: Node['role'];
  leads: boolean;
  fault: keyof typeof codeOf;
  files: (cluster: Cluster, node: Node) => string;
  provoke?: (cluster: Cluster) => Promise<() => unknown>;
}

type EveryLoad = Awaited<ReturnType<typeof startEveryLoad>>;

interface Setting {
  disk: FailingDisk;
  load: EveryLoad;
  /** The standard error of all processes. */
  output: readonly Buffer[];
}

const directoryOf = (cluster: Cluster, { role, id }: Node) => join(cluster.data, `${role}-${id}`);
const metadataLog = (cluster: Cluster, node: Node) => join(directoryOf(cluster, node), '__cluster_metadata-0');

/** Waits until every voter has caught up, and returns the active controller. */
async function activeController(cluster: Cluster) {
  const ids = cluster.ids('controller');
  const level = ({ voters, leaderId }: QuorumDescription) =>
    leaderId >= 0 && voters.length === ids.length && voters.every(({ lag }) => lag >= 0 && lag < 50);
  return (await untilQuorum('every voter to be level', cluster, ids, level)).leaderId;
}

/** Leader of the first partition that clients write to. */
async function leadingBroker(cluster: Cluster) {
  const metadata = await metadataOf(cluster.bootstrap, topic);
  return metadata.topics[0]!.partitions.find(({ partition }) => partition === 0)!.leader;
}

const leaderOf = { controller: activeController, broker: leadingBroker };

/** The process whose disk is to fail: the one that leads, or another. */
async function victimOf(cluster: Cluster, { role, leads }: Cell): Promise<Node> {
  const leader = await leaderOf[role](cluster);
  return { role, id: leads ? leader : cluster.ids(role).find((id) => id !== leader)! };
}

/** Ends the active controller, so that the others must vote, and starts it again. */
async function election(cluster: Cluster) {
  const id = await activeController(cluster);
  await cluster.kill9('controller', id);
  return () => cluster.restart('controller', id);
}

const everything = (cluster: Cluster, node: Node) => `${directoryOf(cluster, node)}/`;
const metadataSegments = (cluster: Cluster, node: Node) => `${metadataLog(cluster, node)}/0000`;
const quorumState = (cluster: Cluster, node: Node) => `${metadataLog(cluster, node)}/quorum-state`;
const partitionFiles = (cluster: Cluster, node: Node) => `${directoryOf(cluster, node)}/${topic}-0/`;

/**
 * The fault matrix: which node, which files, which fault and any extra action. Controllers and brokers alternate, so
 * one recovers while the next of the other kind fails.
 */
const cells: Cell[] = [
  { what: 'full: a controller that follows', role: 'controller', leads: false, fault: 'full', files: everything },
  { what: 'full, its metadata too: a leading broker', role: 'broker', leads: true, fault: 'full', files: everything },
  { what: 'full: the active controller', role: 'controller', leads: true, fault: 'full', files: everything },
  { what: 'sync of a partition: its leader', role: 'broker', leads: true, fault: 'sync', files: partitionFiles },
  {
    what: 'sync of the metadata log: a controller that follows',
    role: 'controller',
    leads: false,
    fault: 'sync',
    files: metadataSegments,
  },
  {
    what: 'sync of the metadata log: the active controller',
    role: 'controller',
    leads: true,
    fault: 'sync',
    files: metadataSegments,
  },
  { what: 'sync of a partition: a follower', role: 'broker', leads: false, fault: 'sync', files: partitionFiles },
  {
    what: 'sync of quorum-state: a voter, in an election',
    role: 'controller',
    leads: false,
    fault: 'sync',
    files: quorumState,
    provoke: election,
  },
];

/** Waits until new writes of every kind are acknowledged, and returns the ms that took. */
async function goesOn(load: EveryLoad) {
  const started = performance.now();
  const before = load.acknowledged();
  await until(`writes of each kind after ${before}`, goesOnWithinMs, () =>
    load.acknowledged().every((count, index) => count > before[index]! + 2),
  ).catch((error: Error) => {
    throw new Error(`${error.message}: ${load.acknowledged()}`);
  });
  return performance.now() - started;
}

/** Waits for the log line that gives a process's exit reason. It may arrive after the exit. */
function lastWords(what: string, output: () => string, accepts: (line: string) => boolean) {
  return until(what, 5_000, () => output().trim().split('\n').findLast(accepts)).catch((error: Error) => {
    throw new Error(`${error.message}:\n${output().slice(-3000)}`);
  });
}

/** Checks that a start on a completely full disk also exits with the disk error. */
async function refusesToStart(cluster: Cluster, { role, id }: Node, disk: FailingDisk) {
  const directory = directoryOf(cluster, { role, id });
  disk.fail('full', `${directory}/`);
  const child = cluster.restart(role, id);
  const output: Buffer[] = [];
  child.stderr.on('data', (chunk: Buffer) => output.push(chunk));
  const code = await cluster.exited(role, id, endsWithinMs);
  expect(code === 1, `${role} ${id} ended with code ${code} on a full disk`);
  const names = (line: string) => line.endsWith(': ENOSPC') && line.includes(directory);
  await lastWords('a path and ENOSPC', () => Buffer.concat(output).toString(), names);
}

/** Waits until the process exits with code 1 and a last line that names the path and the error. Returns that line. */
async function endsByItsDisk(
  cluster: Cluster,
  {
    node: { role, id },
    kind,
    disk,
    outputSince,
  }: { node: Node; kind: Cell['fault']; disk: FailingDisk; outputSince: () => string },
) {
  const pid = cluster.pid(role, id);
  const facts = () => JSON.stringify(disk.calls().slice(0, 5));
  const code = await cluster.exited(role, id, endsWithinMs).catch((error: Error) => {
    throw new Error(`${error.message}; its disk: ${facts()}\n${outputSince().slice(-3000)}`);
  });
  const isReportedByDev = (line: string) => line.includes(`(pid ${pid}) exited (code 1)`);
  if (code === undefined) await lastWords(`code 1 of ${role} ${id}`, outputSince, isReportedByDev);
  else expect(code === 1, `${role} ${id} ended with code ${code}`);
  const own = disk.calls().filter((call) => call.pid === pid);
  const failed = own.filter((call) => call.hasFailed);
  const again = own.find(({ path, hasFailed }) => !hasFailed && failed.some((call) => call.path === path));
  expect(again === undefined, `${again?.path} was synced again after its sync had failed`);
  const names = (line: string) =>
    line.includes(' fatal error: ') && failed.some(({ path }) => line.endsWith(` ${path}: ${codeOf[kind]}`));
  return { failed, words: await lastWords(`${codeOf[kind]} and one of ${facts()}`, outputSince, names) };
}

async function comesBack(cluster: Cluster, node: Node) {
  const started = performance.now();
  cluster.restart(node.role, node.id);
  await cluster.isReady(node.role, node.id, comesBackWithinMs);
  if (node.role === 'broker') await cluster.inEveryIsr(topic, node.id, comesBackWithinMs);
  return performance.now() - started;
}

const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;

/**
 * Injects a disk fault, and clears it once the process has exited and writes have resumed. `back` settles on recovery.
 */
async function oneCell(cluster: Cluster, { cell, disk, load, output }: Setting & { cell: Cell }) {
  const node = await victimOf(cluster, cell);
  const before = output.length;
  const outputSince = () => Buffer.concat(output.slice(before)).toString();
  disk.fail(cell.fault, cell.files(cluster, node));
  const began = performance.now();
  const restore = await cell.provoke?.(cluster);
  const { words, failed } = await endsByItsDisk(cluster, { node, kind: cell.fault, disk, outputSince });
  const ended = performance.now() - began;
  restore?.();
  const wentOn = await goesOn(load);
  if (cell.fault === 'full') await refusesToStart(cluster, node, disk);
  disk.heal();
  const lost = cell.fault === 'sync' ? failed.map(forget).reduce((sum, bytes) => sum + bytes, 0) : 0;
  const back = comesBack(cluster, node);
  back.catch(() => {}); // the error surfaces where `back` is awaited
  const forgotten = cell.fault === 'sync' ? `, ${lost} bytes forgotten` : '';
  const summary = `${words.trim()} (after ${seconds(ended)}${forgotten}); then writes of each kind within ${seconds(wentOn)}`;
  return { back, summary };
}

/** Runs the faults in turn, each once the previous victim of the same role has recovered. */
async function everyCell(cluster: Cluster, { note, disk, load, output }: Setting & { note: Note }) {
  const backs = new Map<Node['role'], Promise<number>>();
  for (const cell of cells) {
    await backs.get(cell.role);
    const { back, summary } = await oneCell(cluster, { cell, disk, load, output });
    backs.set(cell.role, back);
    note(`${cell.what}: ${summary}`);
    back.then(
      (ms) => note(`${cell.what}: back after ${seconds(ms)}`),
      () => {},
    );
  }
  await Promise.all(backs.values());
  await activeController(cluster);
}

/** Bytes of a partition on a broker's disk. */
function digestOf(cluster: Cluster, id: number, partition: number) {
  const directory = join(directoryOf(cluster, { role: 'broker', id }), `${topic}-${partition}`);
  const hash = createHash('sha256');
  for (const name of readdirSync(directory).sort())
    if (name.endsWith('.log')) hash.update(readFileSync(join(directory, name)));
  return hash.digest('hex');
}

async function replicasAgree(cluster: Cluster) {
  for (let partition = 0; partition < partitions; partition += 1)
    await until(`the replicas of partition ${partition} to be alike`, 20_000, () => {
      const digests = cluster.ids('broker').map((id) => digestOf(cluster, id, partition));
      return new Set(digests).size === 1;
    });
}

/** Topics made, changed and deleted by two kinds of clients, and records that are synced before they are acknowledged. */
async function startEveryLoad(cluster: Cluster) {
  await createTopic(cluster.bootstrap, topic, {
    partitions,
    replicas: 3,
    configs: ['flush.messages=1', 'min.insync.replicas=2'],
  });
  const gateway = cluster.ids('gateway')[0]!;
  const writers = startWriters({ bootstrap: cluster.bootstrap, gateway: cluster.listener('gateway', gateway, 'HTTP') });
  const records = await startLoad({
    bootstrap: cluster.bootstrap,
    topic,
    partitions,
    rate: 100,
    directory: cluster.data,
  });
  return {
    writers,
    records,
    acknowledged: () => [...writers.acknowledged(), records.rows().filter(({ error }) => error === undefined).length],
  };
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const disk = new FailingDisk();
  const output: Buffer[] = [];
  const cluster = await startCluster({
    controllers: 3,
    brokers: 3,
    gateways: 1,
    env: disk.environment,
    log: (chunk) => output.push(chunk),
  });
  let load;
  try {
    load = await startEveryLoad(cluster);
    await everyCell(cluster, { note, disk, load, output });
    const writers = await load.writers.stop();
    for (const { name, failures, acknowledged, slowestMs } of writers) {
      expect(failures.length === 0, `${name}: ${failures.length} writes failed: ${failures.slice(0, 3).join('; ')}`);
      note(`${name}: ${acknowledged} acknowledged, slowest response after ${Math.round(slowestMs)} ms`);
    }
    const rows = await load.records.stop();
    note(verifyLoad(rows, await readAll(cluster.bootstrap, topic)));
    await replicasAgree(cluster);
    const nodes = await disksAgree(cluster, cluster.ids('controller'), writers);
    note(`the disks of ${nodes} nodes agree on all metadata, those of the brokers on every record`);
  } finally {
    load?.records.kill();
    await load?.writers.stop().catch(() => {});
    await cluster.stop();
    disk.remove();
  }
}
