import { cpSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { partitionsOf, produceLines, readAll } from '../harness/clients/kcat.ts';
import { createTopic, milenaJson, type Cluster } from '../harness/cluster.ts';
import { expect, until } from '../harness/process.ts';
import { readProperties, writeProperties } from '../harness/properties.ts';
import { mountXfsVolume } from '../harness/xfs-volume.ts';

export const title = 'a broker whose volume has lost writes is not elected while another replica has the records';
export const needs = ['kcat', 'xfs'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 280_000;
/** A case that creates a mount namespace meanwhile would retain the failed volume, so that it could not be mounted again. */
export const isAlone = true;

const records = 10_000;
const withinMs = 60_000;
/** How long a wrong election gets to happen, once its broker is ready. */
const wrongElectionMs = 2_000;

type Volume = Awaited<ReturnType<typeof mountXfsVolume>>;
type VolumeFault = 'drop' | 'exhaust';

/** Three brokers, of which broker 1 has its log directory on the volume. */
class Fixture {
  readonly cluster: Cluster;
  readonly volume: Volume;
  readonly logDir: string;

  constructor(cluster: Cluster, volume: Volume) {
    this.cluster = cluster;
    this.volume = volume;
    this.logDir = join(volume.directory, 'data');
  }

  async moveToVolume() {
    await this.stop(1);
    const config = this.cluster.configFile('broker', 1);
    const properties = readProperties(config);
    cpSync(properties['log.dirs']!, this.logDir, { recursive: true });
    writeProperties(config, { ...properties, 'log.dirs': this.logDir });
    await this.start(1);
  }

  async start(...ids: number[]) {
    for (const id of ids) this.cluster.restart('broker', id);
    for (const id of ids) await this.cluster.isReady('broker', id, withinMs);
  }

  /** Signals a broker, unless it has exited by itself, and waits for its end. */
  async stop(id: number, signal: NodeJS.Signals = 'SIGTERM') {
    if (this.cluster.isAlive('broker', id)) this.cluster.signal('broker', id, signal);
    await this.cluster.exited('broker', id, withinMs);
  }

  /** Creates a topic of one partition with three replicas in sync, of which two must acknowledge. */
  async createTopic(topic: string, ...configs: string[]) {
    await createTopic(this.cluster.bootstrap, topic, {
      partitions: 1,
      replicas: 3,
      configs: ['min.insync.replicas=2', ...configs],
    });
    await this.untilIsr(topic, [1, 2, 3]);
  }

  async partition(topic: string) {
    const running = this.cluster.ids('broker').filter((id) => this.cluster.isAlive('broker', id));
    const bootstrap = running.map((id) => this.cluster.listener('broker', id, 'PLAINTEXT')).join(',');
    return (await partitionsOf(bootstrap, topic))[0]!;
  }

  untilIsr(topic: string, ids: number[]) {
    return until(`ISR ${ids} of ${topic}`, withinMs, async () => {
      const isr = (await this.partition(topic).catch(() => undefined))?.isrs.map(({ id }) => id);
      return isr?.toSorted().join() === ids.join();
    });
  }

  /** Produces all records with acks=all. The kernel writes the first half back to the volume. */
  async produce(topic: string) {
    const half = (from: number) => Array.from({ length: records / 2 }, (_, index) => `${from + index}\n`).join('');
    await produceLines(this.cluster.bootstrap, topic, half(0), { batchRecords: 500 });
    await this.volume.sync();
    await produceLines(this.cluster.bootstrap, topic, half(records / 2), { batchRecords: 500 });
  }

  /** The segment files of broker 1's replica. */
  segments(topic: string) {
    const dir = join(this.logDir, `${topic}-0`);
    return readdirSync(dir)
      .filter((name) => name.endsWith('.log'))
      .map((name) => join(dir, name));
  }

  /** Fails the volume, ends broker 1 with `signal`, and mounts the volume again. Returns the bytes that the log lost. */
  async failVolume(topic: string, fault: VolumeFault, signal?: NodeJS.Signals) {
    const bytes = () => this.segments(topic).reduce((sum, path) => sum + statSync(path).size, 0);
    const before = bytes();
    await this.volume[fault]();
    await this.stop(1, signal);
    await this.volume.remount();
    return before - bytes();
  }

  async expectAllRecords(topic: string) {
    const read = new Set((await readAll(this.cluster.bootstrap, topic, { timeoutMs: withinMs })).map((row) => row[2]));
    expect(read.size === records, `${topic}: ${records - read.size} of ${records} acknowledged records are lost`);
  }

  /** Starts `first`, which lack records, well before `last`. No record may be lost. */
  async expectToWait(topic: string, { first, last }: { first: number[]; last: number[] }) {
    await this.start(...first);
    await pause(wrongElectionMs);
    await this.start(...last);
    await this.untilIsr(topic, [1, 2, 3]);
    await this.expectAllRecords(topic);
  }
}

/** Broker 1 loses writes while it is one of the last two ISR members. A SIGTERM must not make that a clean shutdown. */
async function eligibleReplicaLosesWrites(fixture: Fixture, fault: VolumeFault, signal: NodeJS.Signals) {
  const topic = `${fault}-${signal}`;
  await fixture.createTopic(topic);
  await fixture.stop(3);
  await fixture.produce(topic);
  expect((await fixture.failVolume(topic, fault, signal)) > 0, 'the volume has lost nothing');
  await fixture.untilIsr(topic, [2]);
  await fixture.stop(2);
  await fixture.expectToWait(topic, { first: [1, 3], last: [2] });
}

/** With flush.messages=1, log recovery truncates synced records at a corrupt batch. */
async function syncedReplicaIsCorrupt(fixture: Fixture) {
  const topic = 'synced';
  await fixture.createTopic(topic, 'flush.messages=1');
  await produceLines(fixture.cluster.bootstrap, topic, '0\n');
  await fixture.stop(3);
  await fixture.produce(topic);
  await fixture.stop(1, 'SIGKILL');
  await fixture.untilIsr(topic, [2]);
  await fixture.stop(2);
  const segment = fixture.segments(topic)[0]!;
  const bytes = readFileSync(segment);
  bytes[bytes.length - 1]! ^= 1;
  writeFileSync(segment, bytes);
  await fixture.expectToWait(topic, { first: [1, 3], last: [2] });
}

/** A clean shutdown has synced everything, so broker 1 leads alone although its volume dropped out afterwards. */
async function volumeDropsAfterCleanShutdown(fixture: Fixture) {
  const topic = 'clean';
  await fixture.createTopic(topic);
  await fixture.stop(3);
  await fixture.produce(topic);
  await fixture.stop(1);
  await fixture.stop(2);
  expect((await fixture.failVolume(topic, 'drop')) === 0, 'a clean shutdown left unsynced records');
  await fixture.start(1);
  await fixture.untilIsr(topic, [1]);
  await fixture.start(2, 3);
  await fixture.untilIsr(topic, [1, 2, 3]);
  await fixture.expectAllRecords(topic);
}

/** Every broker is killed, and the last leader loses writes. Kafka elects it, and loses them on all replicas. */
async function lastLeaderLosesWrites(fixture: Fixture) {
  const topic = 'last-leader';
  await fixture.createTopic(topic);
  await fixture.stop(3, 'SIGKILL');
  await fixture.untilIsr(topic, [1, 2]);
  await fixture.produce(topic);
  await fixture.stop(2, 'SIGKILL');
  await fixture.untilIsr(topic, [1]);
  expect((await fixture.failVolume(topic, 'drop', 'SIGKILL')) > 0, 'the volume has lost nothing');
  await fixture.expectToWait(topic, { first: [1, 3], last: [2] });
}

/** An unclean election prefers broker 3, which left the ISR with every record, to broker 1, which was eligible for longer. */
async function uncleanElection(fixture: Fixture) {
  const topic = 'unclean';
  await fixture.createTopic(topic);
  await fixture.produce(topic);
  await fixture.stop(3);
  expect((await fixture.failVolume(topic, 'drop', 'SIGKILL')) > 0, 'the volume has lost nothing');
  await fixture.untilIsr(topic, [2]);
  await fixture.stop(2);
  await fixture.start(1, 3);
  const bootstrap = fixture.cluster.listener('broker', 3, 'PLAINTEXT');
  await milenaJson('topic', 'elect-leader', topic, '--unclean', '--bootstrap-server', bootstrap);
  await fixture.untilIsr(topic, [1, 3]);
  await fixture.expectAllRecords(topic);
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const volume = await mountXfsVolume();
  let cluster;
  try {
    cluster = await startCluster({ controllers: 1, readyWithinMs: 120_000 });
    const fixture = new Fixture(cluster, volume);
    await fixture.moveToVolume();
    await eligibleReplicaLosesWrites(fixture, 'drop', 'SIGKILL');
    await eligibleReplicaLosesWrites(fixture, 'drop', 'SIGTERM');
    await eligibleReplicaLosesWrites(fixture, 'exhaust', 'SIGTERM');
    await syncedReplicaIsCorrupt(fixture);
    await volumeDropsAfterCleanShutdown(fixture);
    await lastLeaderLosesWrites(fixture);
    await uncleanElection(fixture);
    note(`all ${records} records were read after each fault`);
  } finally {
    await cluster?.stop();
    await volume.remove();
  }
}
