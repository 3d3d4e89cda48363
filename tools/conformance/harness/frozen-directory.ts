// Freezes one of a broker's two log directories under load, and measures what the clients of both see.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { addLogDirectory } from './add-log-directory.ts';
import type { CaseContext, Note } from './case-context.ts';
import { kafkaTool } from './clients/kafka-tools.ts';
import { partitionsOf, readAll, type KcatPartition } from './clients/kcat.ts';
import { startLoad, verifyLoad, type Load, type LoadRow } from './clients/load.ts';
import { createTopic } from './cluster.ts';
import { mountFreezableDisk } from './freezable-disk.ts';
import { expect, until } from './process.ts';
import { temporaryDirectory } from './temporary-directory.ts';

/** Each topic is named after the log directory that has its replicas on the broker. */
const TOPICS = ['healthy', 'frozen'] as const;
/** With three brokers, each leads one partition of a topic, and follows two. */
const PARTITIONS = 3;
const RECORDS_PER_SECOND = 200;
const BASELINE_MS = 4_000;
const FREEZE_MS = { short: 15_000, long: 60_000 };
const BOUND_MS = 90_000;
/** The targets, which only the long version asserts, because a busy machine misses them. */
const TARGETS = { p99Ms: 100, failoverMs: 10_000 };
/** The short version allows this p99, or a multiple of the p99 before the freeze. A blocked broker causes at least 5 s. */
const SHORT_P99 = { ms: 2_000, factor: 10 };

interface Setting {
  /** The addresses of three brokers. */
  bootstrap: string;
  /** The broker with two log directories. */
  id: number;
  directories: Record<(typeof TOPICS)[number], string>;
  disk: Awaited<ReturnType<typeof mountFreezableDisk>>;
  isLong: boolean;
  note: Note;
}

/** The clock of load.py. */
const monotonicMs = () => Number(process.hrtime.bigint()) / 1e6;

/** The 99th percentile of the latencies of the records that were sent in a period, in milliseconds. */
function p99Of(rows: readonly LoadRow[], fromMs: number, toMs: number) {
  const latencies = rows.filter(({ sent }) => sent >= fromMs && sent < toMs).map(({ sent, done }) => done - sent);
  expect(latencies.length > 0, 'the load sent no record in a measured period');
  return Math.round(latencies.sort((left, right) => left - right)[Math.floor(latencies.length * 0.99)]!);
}

/** Creates the topics, and starts moving the broker's replicas to their log directories. Returns their future paths. */
async function createTopics({ bootstrap, id, directories }: Setting, scratch: string) {
  const partitions: { topic: (typeof TOPICS)[number]; partition: number; replicas: number[]; log_dirs: string[] }[] =
    [];
  for (const topic of TOPICS) {
    await createTopic(bootstrap, topic, { partitions: PARTITIONS, replicas: 3, configs: ['min.insync.replicas=2'] });
    await until(`broker ${id} to lead a partition of ${topic}`, BOUND_MS, async () =>
      (await partitionsOf(bootstrap, topic)).some(({ leader }) => leader === id),
    );
    for (const { partition, replicas } of await partitionsOf(bootstrap, topic)) {
      const ids = replicas.map((replica) => replica.id);
      const paths = ids.map((each) => (each === id ? directories[topic] : 'any'));
      partitions.push({ topic, partition, replicas: ids, log_dirs: paths });
    }
  }
  const file = join(scratch, 'plan.json');
  writeFileSync(file, JSON.stringify({ version: 1, partitions }));
  await kafkaTool('kafka-reassign-partitions', bootstrap, '--reassignment-json-file', file, '--execute');
  return partitions.map(({ topic, partition }) => join(directories[topic], `${topic}-${partition}`));
}

const isInIsr = (id: number) => (partition: KcatPartition) => partition.isrs.some((member) => member.id === id);

/** Freezes the disk. Returns the period, and after how many milliseconds the broker had lost its roles, if it did. */
function freeze({ bootstrap, id, disk, isLong }: Setting) {
  return disk.whileFrozen(async () => {
    const fromMs = monotonicMs();
    const elapsedMs = () => Math.round(monotonicMs() - fromMs);
    let failoverMs: number | undefined;
    let outOfIsrMs: number | undefined;
    while (elapsedMs() < FREEZE_MS[isLong ? 'long' : 'short']) {
      await delay(250);
      if (outOfIsrMs !== undefined) continue;
      const partitions = await partitionsOf(bootstrap, 'frozen').catch(() => undefined);
      if (partitions?.every(({ leader }) => leader >= 0 && leader !== id)) failoverMs ??= elapsedMs();
      if (partitions?.some(isInIsr(id)) === false) outOfIsrMs = elapsedMs();
    }
    const keepsHealthy = (await partitionsOf(bootstrap, 'healthy')).some(({ leader }) => leader === id);
    return { fromMs, toMs: monotonicMs(), failoverMs, outOfIsrMs, keepsHealthy };
  });
}

/** Reports the figures and returns them. Throws if the cluster does not recover, or loses an acknowledged record. */
export async function measureFrozenDirectory(setting: Setting) {
  const { bootstrap, id, note } = setting;
  const directory = temporaryDirectory('milena-frozen-directory');
  const loads: Load[] = [];
  try {
    const replicaPaths = await createTopics(setting, directory);
    for (const topic of TOPICS) {
      const options = { bootstrap, topic, producer: topic, partitions: PARTITIONS, rate: RECORDS_PER_SECOND };
      // librdkafka spins while records wait for its one request in flight, and two such loads starve the brokers.
      loads.push(await startLoad({ ...options, directory, launcher: ['nice', '-n', '19'] }));
    }
    await until('the first writes', BOUND_MS, () => loads.every((load) => load.rows().length > RECORDS_PER_SECOND));
    // Milena creates the directory of a replica with its first record.
    await until('the replicas to be in their log directories', BOUND_MS, () => replicaPaths.every(existsSync));
    const baselineFromMs = monotonicMs();
    // The last records of the baseline must be acknowledged before the freeze.
    await delay(BASELINE_MS + 2_000);
    const { fromMs, toMs, ...roles } = await freeze(setting);
    for (const topic of TOPICS) {
      await until(`broker ${id} in every ISR of ${topic}`, BOUND_MS, async () =>
        (await partitionsOf(bootstrap, topic)).every(isInIsr(id)),
      );
    }
    const after = (ms: number | undefined) => (ms === undefined ? 'never' : `after ${ms} ms`);
    note(`frozen for ${Math.round(toMs - fromMs)} ms, back in the ISRs ${Math.round(monotonicMs() - toMs)} ms later`);
    note(`new leaders: ${after(roles.failoverMs)}; out of the ISRs: ${after(roles.outOfIsrMs)}`);
    const latencies = [];
    for (const [index, topic] of TOPICS.entries()) {
      const rows = await loads[index]!.stop();
      const beforeMs = p99Of(rows, baselineFromMs, baselineFromMs + BASELINE_MS);
      const p99Ms = p99Of(rows, fromMs, toMs);
      note(`${topic} directory: p99 ${beforeMs} ms before the freeze, ${p99Ms} ms during it`);
      note(`${topic} directory: ${verifyLoad(rows, await readAll(bootstrap, topic))}`);
      latencies.push({ beforeMs, p99Ms });
    }
    return { ...roles, healthy: latencies[0]! };
  } finally {
    for (const load of loads) load.kill();
  }
}

/** Measures Milena on a file system, and asserts the outcome. */
export async function checkFrozenDirectory(fileSystem: 'ext4' | 'xfs', note: Note, context: CaseContext) {
  const isLong = context.rounds !== undefined;
  const cluster = await context.startCluster({ controllers: 1, brokers: 3 });
  let disk: Setting['disk'] | undefined;
  try {
    disk = await mountFreezableDisk(fileSystem);
    const id = cluster.ids('broker')[0]!;
    const frozen = join(disk.directory, 'logs');
    const directories = { healthy: await addLogDirectory(cluster, id, frozen), frozen };
    const setting = { bootstrap: cluster.bootstrap, id, directories, disk, isLong, note };
    const { healthy, failoverMs, outOfIsrMs, keepsHealthy } = await measureFrozenDirectory(setting);
    expect(failoverMs !== undefined && outOfIsrMs !== undefined, 'the frozen directory stayed in service');
    expect(keepsHealthy, `broker ${id} lost the leadership in its healthy directory`);
    const p99MsMax = isLong ? TARGETS.p99Ms : Math.max(SHORT_P99.ms, SHORT_P99.factor * healthy.beforeMs);
    expect(healthy.p99Ms < p99MsMax, `the p99 of the healthy directory is not below ${p99MsMax} ms`);
    expect(!isLong || failoverMs <= TARGETS.failoverMs, `the failover took more than ${TARGETS.failoverMs} ms`);
  } finally {
    await cluster.stop();
    await disk?.remove();
  }
}
