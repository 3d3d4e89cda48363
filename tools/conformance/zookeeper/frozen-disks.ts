import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { startApacheZookeeper } from '../harness/apache-zookeeper.ts';
import type { Note } from '../harness/case-context.ts';
import { startKazoo, type KazooSession } from '../harness/clients/kazoo.ts';
import { startCluster } from '../harness/cluster.ts';
import { mountFreezableDisk } from '../harness/freezable-disk.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  'with all disks frozen for 10 s, a session of 6 s stays connected and keeps its lock, as on ZooKeeper';
export const needs = ['python', 'zookeeperTools', 'ext4'];
export const tier = 'affected';
export const timeoutMs = 240_000;

type Disk = Awaited<ReturnType<typeof mountFreezableDisk>>;

const frozenMs = 10_000;
const sessionTimeoutMs = 6_000;
const lock = '/lock';
/** Its holder writes during the freeze, which disconnects it. */
const writersLock = '/writers-lock';

/** Freezes the disk of all servers under a lock's holder and a second contender. `hosts` has one address per server. */
async function keepsLock(name: string, { disk, hosts }: { disk: Disk; hosts: readonly string[] }, note: Note) {
  const sessions: KazooSession[] = [];
  async function connect() {
    const session = await startKazoo(hosts[sessions.length % hosts.length]!, { timeoutMs: sessionTimeoutMs });
    sessions.push(session);
    return session;
  }
  try {
    const holder = await connect();
    const contender = await connect();
    const writer = await connect();
    await writer.result('lock', writersLock);
    await until('the writer to get its lock', 10_000, () => writer.locks.length > 0);
    await holder.result('lock', lock);
    await until('the holder to get the lock', 10_000, () => holder.locks.length > 0);
    await contender.result('lock', lock);
    await until('the contender to queue', 10_000, async () => (await holder.result('children', lock)).length === 2);
    const queue = await holder.result('children', lock);

    await disk.whileFrozen(async () => {
      let isWritten = false;
      // The write may also fail or time out. Only its success would show that the freeze has no effect.
      writer.result('create', '/written').then(
        () => (isWritten = true),
        () => {},
      );
      await delay(frozenMs);
      expect(!isWritten, `${name}: a write was acknowledged while all disks were frozen`);
    });
    // An expiry that was decided during the freeze takes effect only after it.
    await delay(sessionTimeoutMs);

    const states = `the holder was ${holder.connections.join(', ')}; the contender was ${contender.connections.join(', ')}`;
    note(`${name}: ${states}`);
    expect(contender.locks.length === 0, `${name}: the contender got the lock`);
    expect(holder.connections.length === 1 && contender.connections.length === 1, `${name}: ${states}`);
    await holder.result('sync', lock);
    note(`${name}: the writer was ${writer.connections.join(', ')}`);
    expect((await holder.result('children', writersLock)).length === 1, `${name}: the writer lost its lock`);
    const queueAfter = await holder.result('children', lock);
    expect(`${queueAfter}` === `${queue}`, `${name}: the lock's znodes changed from ${queue} to ${queueAfter}`);
    await holder.result('unlock', lock);
    await until('the contender to get the released lock', 10_000, () => contender.locks.length > 0);
  } finally {
    for (const session of sessions) session.kill();
  }
}

async function onApacheZookeeper(disk: Disk, note: Note) {
  const ensemble = await startApacheZookeeper({ servers: 3, parent: disk.directory });
  try {
    await keepsLock('ZooKeeper', { disk, hosts: ensemble.servers.map(({ address }) => address) }, note);
  } finally {
    await ensemble.stop();
  }
}

async function onMilena(disk: Disk, note: Note) {
  const cluster = await startCluster({ controllers: 3, brokers: 1, shims: 2, data: join(disk.directory, 'milena') });
  try {
    const hosts = cluster.ids('zookeeper').map((id) => cluster.listener('zookeeper', id, 'ZOOKEEPER'));
    await keepsLock('Milena', { disk, hosts }, note);
  } finally {
    await cluster.stop();
  }
}

export async function run(note: Note) {
  const disk = await mountFreezableDisk('ext4', 4_096);
  try {
    await onApacheZookeeper(disk, note);
    await onMilena(disk, note);
  } finally {
    await disk.remove();
  }
}
