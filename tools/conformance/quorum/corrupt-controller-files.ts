import { readdirSync, readFileSync, statSync, truncateSync, writeFileSync, chmodSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import type { MetadataRecordLine } from '../harness/clients/cli-outputs.ts';
import { untilQuorum } from '../harness/clients/controllers.ts';
import { createTopic, milena, type Cluster } from '../harness/cluster.ts';
import { expect, run as runCommand, until } from '../harness/process.ts';

export const title =
  'a controller with a corrupt file repairs it from its peers or exits naming the file, and the quorum stays available';
export const needs = [];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 240_000;
export const isQuiet = true;

const bootstrapCheckpoint = `${'0'.repeat(20)}-${'0'.repeat(10)}.checkpoint`;
/** Longer than the delay with which a controller persists its committed offset. */
const settledMs = 1_000;

const logOf = (cluster: Cluster, id: number) => join(cluster.data, `controller-${id}`, '__cluster_metadata-0');
const inLog = (pick: RegExp) => (cluster: Cluster, id: number) => {
  const directory = logOf(cluster, id);
  const file = readdirSync(directory).findLast((name) => pick.test(name) && name !== bootstrapCheckpoint);
  expect(file !== undefined, `no file matches ${pick} in ${directory}`);
  return join(directory, file);
};
const named = (name: string) => (cluster: Cluster, id: number) => join(logOf(cluster, id), name);

/** Changes one bit of each byte at `positions`, counted from the end when negative. */
function flip(path: string, ...positions: number[]) {
  const bytes = readFileSync(path);
  for (const position of positions) bytes[position < 0 ? bytes.length + position : position]! ^= 0x04;
  chmodSync(path, 0o644);
  writeFileSync(path, bytes);
}
const half = (path: string) => Math.floor(statSync(path).size / 2);

/** The corruptions to apply to the files of a stopped controller, each with its expected outcome. */
const cells = [
  {
    what: 'a bit of a record in the log',
    file: inLog(/\.log$/),
    corrupt: (path: string) => flip(path, half(path)),
    repaired: true,
  },
  {
    what: "a bit of a batch's offset",
    file: inLog(/\.log$/),
    corrupt: (path: string) => flip(path, 6),
    repaired: true,
  },
  {
    what: "a bit of a batch's epoch",
    file: inLog(/\.log$/),
    corrupt: (path: string) => flip(path, 13),
    repaired: true,
  },
  {
    what: 'half of the log',
    file: inLog(/\.log$/),
    corrupt: (path: string) => truncateSync(path, half(path)),
    repaired: true,
  },
  {
    what: 'a bit of the newest snapshot',
    file: inLog(/\.checkpoint$/),
    corrupt: (path: string) => flip(path, half(path)),
    repaired: true,
  },
  {
    what: 'both copies of committed-mark',
    file: named('committed-mark'),
    corrupt: (path: string) => flip(path, 8, 520),
    repaired: true,
  },
  {
    what: 'a bit of quorum-state',
    file: named('quorum-state'),
    corrupt: (path: string) => flip(path, readFileSync(path).indexOf('leaderEpoch') + 13),
  },
  {
    what: 'half of quorum-state',
    file: named('quorum-state'),
    corrupt: (path: string) => truncateSync(path, half(path)),
  },
  {
    what: 'a bit of the bootstrap checkpoint',
    file: named(bootstrapCheckpoint),
    corrupt: (path: string) => flip(path, half(path)),
  },
  {
    what: 'a bit of meta.properties',
    file: (cluster: Cluster, id: number) => join(cluster.data, `controller-${id}`, 'meta.properties'),
    corrupt: (path: string) => flip(path, half(path)),
  },
];

const untilReady = (cluster: Cluster, id: number) => cluster.isReady('controller', id, 30_000);

let serial = 0;
const createNextTopic = ({ bootstrap }: Cluster) =>
  createTopic(bootstrap, `topic-${serial++}`, { partitions: 1, replicas: 1 });

/** Starts a controller and collects its stderr. */
function start(cluster: Cluster, id: number) {
  const child = cluster.restart('controller', id);
  const output: Buffer[] = [];
  child.stderr.on('data', (chunk: Buffer) => output.push(chunk));
  return { child, output: () => Buffer.concat(output).toString() };
}

async function refuses(
  cluster: Cluster,
  id: number,
  { what, path, original }: { what: string; path: string; original: Buffer },
) {
  const { child, output } = start(cluster, id);
  const others = cluster.ids('controller').filter((each) => each !== id);
  await until(`${what}: controller ${id} to refuse`, 30_000, () => child.exitCode !== null);
  expect(child.exitCode === 1, `${what}: ended with code ${child.exitCode}\n${output()}`);
  const last = output().trim().split('\n').at(-1) ?? '';
  expect(last.includes(path), `${what}: the last line does not name ${path}: ${last}`);
  await createNextTopic(cluster);
  for (const other of others)
    expect(await cluster.reportsReady('controller', other), `${what}: controller ${other} is not ready`);
  writeFileSync(path, original);
  start(cluster, id);
  await untilReady(cluster, id);
  return last.slice(0, 200);
}

async function repairs(cluster: Cluster, id: number, { what }: { what: string }): Promise<string> {
  const { child, output } = start(cluster, id);
  await createNextTopic(cluster);
  await untilReady(cluster, id).catch((error: Error) => {
    throw new Error(`${what}: ${error.message}, exit code ${child.exitCode}\n${output()}`);
  });
  const errorLine = output()
    .split('\n')
    .find((line) => line.includes('"error"'));
  expect(errorLine !== undefined, `${what}: nothing was logged as an error:\n${output()}`);
  const { msg }: { msg: string } = JSON.parse(errorLine);
  return msg;
}

async function oneCell(cluster: Cluster, cell: (typeof cells)[number]) {
  const ids = cluster.ids('controller');
  const { leaderId } = await untilQuorum('all voters to be level', cluster, ids, ({ voters }) =>
    voters.every(({ lag }) => lag >= 0 && lag < 50),
  );
  const id = ids.find((each) => each !== leaderId)!;
  await createNextTopic(cluster);
  await delay(settledMs);
  await cluster.kill9('controller', id);
  const path = cell.file(cluster, id);
  const original = readFileSync(path);
  cell.corrupt(path);
  return (cell.repaired ? repairs : refuses)(cluster, id, { what: cell.what, path, original });
}

/** All metadata on a controller's disk as of `offset`. */
function imageOf(cluster: Cluster, { id, offset }: { id: number; offset: number }) {
  return until(`controller ${id} to have offset ${offset}`, 30_000, async () => {
    const args = [milena, 'metadata', 'at', `${offset}`, logOf(cluster, id), '-o', 'ndjson'];
    const { code, stdout } = await runCommand(process.execPath, args, { anyExit: true });
    return code === 0 ? stdout.trim().split('\n').sort().join('\n') : undefined;
  });
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const set = ['metadata.log.max.record.bytes.between.snapshots=1000'];
  const cluster = await startCluster({ controllers: 3, brokers: 1, set });
  const ids = cluster.ids('controller');
  try {
    for (let count = 0; count < 10; count += 1) await createNextTopic(cluster);
    await until('snapshots', 30_000, () =>
      ids.every((id) => readdirSync(logOf(cluster, id)).filter((name) => name.endsWith('.checkpoint')).length > 1),
    );
    for (const cell of cells) note(`${cell.what}: ${await oneCell(cluster, cell)}`);
    const { highWatermark } = await untilQuorum('a leader', cluster, ids, ({ leaderId }) => leaderId >= 0);
    const images = [];
    for (const id of ids) images.push(await imageOf(cluster, { id, offset: highWatermark - 1 }));
    expect(new Set(images).size === 1, 'the controllers have different metadata');
    const records = images[0]!.split('\n').map((line): MetadataRecordLine => JSON.parse(line));
    const topics = records.filter(({ type }) => type === 'TopicRecord').length;
    expect(topics === serial, `${topics} topics are there of ${serial} that were created`);
    note(`all ${topics} topics are on every disk`);
  } finally {
    await cluster.stop();
  }
}
