import { deepStrictEqual } from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { random } from '../harness/case-random.ts';
import { startWorker } from '../harness/clients/connect.ts';
import type { Cluster } from '../harness/cluster.ts';
import { expect, withDetails } from '../harness/process.ts';
import { administer, backUp, BACKUP_KEY, restore } from '../harness/tiered-storage/restore.ts';
import { createJobTopics, keysOf, startInput, startJobs, type Jobs } from '../harness/tiered-storage/restored-jobs.ts';
import { startDirectoryStore } from '../harness/tiered-storage/test-store.ts';

export const title =
  'a cluster is destroyed at random moments under load and restored: a copying job and a Streams count skip no input, and Connect has its connectors';
export const needs = ['kcat', 'kafkaStreams', 'connect'];
export const tier = 'affected';
export const timeoutMs = 420_000;
export const covers = ['tools/conformance/harness/tiered-storage/'];

const ROUNDS = 4;
/** The load lasts for up to three intervals of the backup. */
const LOAD_MS = { min: 1_000, max: 6_000 };
const SETTINGS = [BACKUP_KEY, 'remote.log.backup.interval.ms=2000', 'group.initial.rebalance.delay.ms=0'];
const WORKER = {
  'plugin.discovery': 'service_load',
  'config.storage.replication.factor': '2',
  'offset.storage.replication.factor': '2',
  'status.storage.replication.factor': '2',
  'status.storage.partitions': '1',
};
const SINK = { 'connector.class': 'FileStreamSink', topics: 'output', file: '/dev/null' };
/** The connector that runs. The others are created in the state STOPPED. */
const RUNNING = 'running';

/** One cluster after another, each with new instances of the applications. */
class Site {
  cluster: Cluster | undefined;
  worker: Awaited<ReturnType<typeof startWorker>> | undefined;
  readonly jobs: Jobs = startJobs();
  /** When each connector was created. Those that a restore has lost are removed. */
  readonly connectors = new Map<string, number>();

  async startApplications(cluster: Cluster) {
    const { bootstrap, data } = cluster;
    this.worker = await startWorker({ bootstrap, directory: data, name: 'connect', set: WORKER });
    await this.jobs.start(cluster);
    await this.worker.isReady();
  }

  async createConnector(name: string) {
    const state = name === RUNNING ? 'RUNNING' : 'STOPPED';
    await this.worker!.request('/connectors', 'POST', { name, config: SINK, initial_state: state });
    this.connectors.set(name, Date.now());
  }

  /** Kills all nodes at once while the applications run, and deletes their disks. Returns the time of the kill. */
  async destroyUnderLoad(round: number) {
    const cluster = this.cluster!;
    const stopInput = startInput(cluster, round);
    try {
      await this.createConnector(`round-${round}`);
      await delay(LOAD_MS.min + random.below(LOAD_MS.max - LOAD_MS.min));
      for (const { role, id } of cluster.ready.processes) cluster.signal(role, id, 'SIGKILL');
    } finally {
      stopInput();
    }
    const killedMs = Date.now();
    await Promise.all([this.jobs.abandon(), this.worker!.kill()]);
    await cluster.stop();
    return killedMs;
  }

  /** Checks that Connect has every connector that was created before the recovery point. */
  async checkConnectors(pointMs: number) {
    await this.worker!.isRunning(RUNNING);
    const listed = (await this.worker!.request<string[]>('/connectors'))!;
    const lost = [...this.connectors].filter(([name]) => !listed.includes(name));
    deepStrictEqual(
      lost.filter(([, createdMs]) => createdMs < pointMs),
      [],
    );
    for (const [name] of lost) this.connectors.delete(name);
    return listed.length;
  }
}

/** Restores the cluster, and lets the applications catch up. Returns the keys of the restored input. */
async function restoreAndCheck(note: Note, site: Site, { round, killedMs }: { round: number; killedMs: number }) {
  const cluster = site.cluster!;
  const report = await restore(cluster, '--take-over');
  // Without offsets, the applications would process all input again, and so pass.
  expect(report.groupCount >= 2, `the restore has the offsets of ${report.groupCount} groups`);
  const pointMs = Date.parse(report.recoveryPointTime!);
  const [inputs] = await Promise.all([
    keysOf(cluster, 'input'),
    site.startApplications(cluster),
    administer(cluster, ['cluster', 'resume-retention']),
  ]);
  const overcounted = await site.jobs.untilCounted(inputs);
  const duplicates = await site.jobs.untilCopied(cluster, inputs);
  const connectors = await site.checkConnectors(pointMs);
  const results = `${duplicates} duplicate outputs, ${overcounted} counts too high, ${connectors} connectors`;
  note(`restore ${round}: the point was ${killedMs - pointMs} ms old; ${inputs.length} inputs, ${results}`);
  return inputs;
}

export async function run(note: Note, { startCluster, rounds = ROUNDS }: CaseContext) {
  const store = startDirectoryStore();
  const start = (...set: string[]) =>
    startCluster(store.clusterOptions({ controllers: 1, brokers: 2, gateways: 1, set: [...SETTINGS, ...set] }));
  const site = new Site();
  try {
    site.cluster = await start();
    await createJobTopics(site.cluster);
    await site.startApplications(site.cluster);
    await site.createConnector(RUNNING);
    const stopInput = startInput(site.cluster, 0);
    await site.jobs.untilCounted(['0.0']).finally(stopInput);
    let inputs = await keysOf(site.cluster, 'input');
    await site.jobs.untilCopied(site.cluster, inputs);
    await backUp(site.cluster);
    for (let round = 1; round <= rounds; round += 1) {
      const killedMs = await site.destroyUnderLoad(round);
      site.cluster = await start(`remote.log.restore.url=${store.url()}`);
      const restored = await restoreAndCheck(note, site, { round, killedMs });
      const kept = new Set(restored);
      const lost = inputs.filter((key) => !kept.has(key));
      expect(lost.length === 0, `restore ${round} has lost ${lost.length} inputs that an earlier backup had`);
      inputs = restored;
    }
  } catch (error) {
    throw withDetails(error, site.worker?.output() ?? '');
  } finally {
    site.jobs.stop();
    await site.worker?.kill();
    await site.cluster?.stop();
    await store.stop();
  }
}
