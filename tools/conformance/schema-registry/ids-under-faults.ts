// Writers at three instances conflict all the time, while instances and the leader of `_schemas` are killed and stopped.
// After each fault every instance must register again, and in the end each must agree with all responses (decision 84).
import { setTimeout as delay } from 'node:timers/promises';
import type { ProcessRole } from '@milena/model';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { metadataOf } from '../harness/clients/kcat.ts';
import type { Cluster } from '../harness/cluster.ts';
import { messageOf } from '../harness/message-of.ts';
import { expect, until } from '../harness/process.ts';
import { SchemaLedger } from '../harness/schema-ledger.ts';
import { registryCalls } from '../harness/schema-registry.ts';

export const title =
  'no schema id is lost, changed or issued twice while registries and brokers are killed and stopped';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;

const TOPIC = '_schemas';
const WRITERS_PER_INSTANCE = 2;
const PAUSE_MS = 100;
/** A writer gives up soon on another instance, which may have been stopped since the round began. */
const READ_TIMEOUT_MS = 3_000;
const RECOVERY_MS = 60_000;
/** Compaction runs within the case, so that stopped and restarted instances meet removed records. */
const EAGER_COMPACTION = [
  'log.roll.ms=1000',
  'log.cleaner.backoff.ms=500',
  'log.cleaner.min.cleanable.ratio=0',
  'log.cleaner.delete.retention.ms=500',
];

/** Starts the writers. `progress` waits until each of these instances has completed a round that began after the call. */
function startWriters(cluster: Cluster, ledger: SchemaLedger) {
  const ids = cluster.ids('registry');
  const startedAt = new Map<number, number>();
  const errors = new Map<number, string>();
  const stopped = new Set<number>();
  let isWriting = true;
  async function write(id: number) {
    while (isWriting) {
      const at = performance.now();
      const reader = [...ids.slice(ids.indexOf(id) + 1), ...ids].find((each) => !stopped.has(each));
      try {
        await ledger.addVersion(registryCalls(cluster, id));
        await ledger.addSubject(registryCalls(cluster, id), registryCalls(cluster, reader, READ_TIMEOUT_MS));
        startedAt.set(id, at);
      } catch (error) {
        errors.set(id, messageOf(error));
      }
      await delay(PAUSE_MS);
    }
  }
  const writing = ids.flatMap((id) => Array.from({ length: WRITERS_PER_INSTANCE }, () => write(id)));
  return {
    /** The instances that the writers of other instances must not read from. */
    stopped,
    async progress(during: string) {
      const since = performance.now();
      for (const id of ids.filter((each) => !stopped.has(each)))
        await until(`registry ${id} to register ${during}`, RECOVERY_MS, () => startedAt.get(id)! > since).catch(
          (error: Error) => {
            throw new Error(`${error.message}; its last error: ${errors.get(id)}`);
          },
        );
    },
    stop() {
      isWriting = false;
      return Promise.all(writing);
    },
  };
}

const leaderOf = (cluster: Cluster) =>
  until(`a leader of ${TOPIC}`, RECOVERY_MS, async () => {
    const metadata = await metadataOf(cluster.bootstrap, TOPIC).catch(() => undefined);
    const leader = metadata?.topics[0]?.partitions[0]?.leader;
    return leader !== undefined && leader > 0 ? leader : undefined;
  });

/** Kills or stops a process, requires the other instances to go on, and brings the process back. */
async function outage(
  { cluster, writers, note }: { cluster: Cluster; writers: ReturnType<typeof startWriters>; note: Note },
  { role, id, signal }: { role: ProcessRole; id: number; signal: NodeJS.Signals },
) {
  const startMs = performance.now();
  if (role === 'registry') writers.stopped.add(id);
  await (signal === 'SIGKILL' ? cluster.kill9(role, id) : cluster.signal(role, id, signal));
  try {
    await writers.progress(`after ${signal} of ${role} ${id}`);
    note(`${signal} of a ${role}: the others had registered after ${Math.round(performance.now() - startMs)} ms`);
    // Long enough for compaction to remove tombstones that a stopped instance has not read.
    if (role === 'registry') await delay(3_000);
  } finally {
    if (signal === 'SIGKILL') cluster.restart(role, id);
    else cluster.signal(role, id, 'SIGCONT');
  }
  await (role === 'broker' ? cluster.inEveryIsr(TOPIC, id, RECOVERY_MS) : cluster.isReady(role, id, RECOVERY_MS));
  writers.stopped.delete(id);
  await writers.progress(`after the return of ${role} ${id}`);
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 3, registries: 3, set: EAGER_COMPACTION });
  const violations: string[] = [];
  const ledger = new SchemaLedger((message) => violations.push(message));
  const writers = startWriters(cluster, ledger);
  const registries = cluster.ids('registry');
  try {
    await writers.progress('before any fault');
    for (const [index, signal] of (['SIGSTOP', 'SIGKILL'] as const).entries()) {
      await outage({ cluster, writers, note }, { role: 'registry', id: registries[index]!, signal });
      await outage({ cluster, writers, note }, { role: 'broker', id: await leaderOf(cluster), signal });
    }
    const verifyAll = () => Promise.all(registries.map((id) => ledger.verify(registryCalls(cluster, id))));
    await verifyAll();
    await cluster.restartAll('SIGKILL');
    await writers.progress('after SIGKILL of all processes');
    await writers.stop();
    await verifyAll();
    expect(violations.length === 0, `${violations.length} violations: ${violations.slice(0, 5).join('; ')}`);
    note(`${ledger.size} registrations were acknowledged`);
  } finally {
    const stopping = writers.stop();
    await cluster.stop();
    await stopping;
  }
}
