// Measures workloads on several systems in interleaved rounds.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../../conformance/harness/case-context.ts';
import { logsOfLatestClusters } from '../../conformance/harness/cluster.ts';
import { median, withDetails } from '../../conformance/harness/process.ts';
import { makeSecurityDirectory } from '../../conformance/harness/secured/security-directory.ts';
import { note, type Measured } from '../compare/rounds.ts';
import type { Figures } from '../compare/workloads.ts';
import { apacheKafka, startClusterFor, type Side } from './clusters.ts';
import { canCountInstructions, countInstructions } from './instructions.ts';
import { profileDuring, topFunctions } from './profile.ts';
import { createReplay, type Replay } from './replay.ts';
import { sampleThreads, timesBetween } from './thread-times.ts';
import type { Workload } from './workloads.ts';

const PROFILED_ROUNDS = 5;
const PROFILED_FUNCTIONS = 30;
/** Work that a broker does just after its last response belongs to the round. */
const SETTLE_MS = 20;

/**
 * The figures of each workload, by its name. `total` and the keys of `ThreadTimes` are CPU seconds of all brokers
 * per GB of record values, `instructions` are per byte, `rate` is MB/s per broker, and `latency` is a round's median in
 * milliseconds.
 */
export type Results = Record<string, Figures>;
export interface Options {
  sides: Side[];
  rounds: number;
  /** For each of Kafka's clusters. */
  kafkaWarmUpSeconds: number;
  profileDirectory?: string | undefined;
  print: (line: string) => void;
}

/** A workload on one side's cluster. */
interface Subject {
  workload: Workload;
  side: Side;
  pids: number[];
  replay: Replay;
}

/** In a virtual machine, the first use of a page costs several times as much. The broker gets the pages freed here. */
export function touchPageCache(bytes: number) {
  const file = join(tmpdir(), `milena-bench-${process.pid}`);
  const chunk = Buffer.alloc(1 << 20);
  for (let written = 0; written < bytes; written += chunk.length) writeFileSync(file, chunk, { flag: 'a' });
  rmSync(file, { force: true });
}

async function measureRound({ workload, pids, replay }: Subject, hasCounters: boolean) {
  const round = await replay.prepare();
  touchPageCache(replay.storedBytes);
  const stopCounting = hasCounters ? await countInstructions(pids) : undefined;
  const before = pids.map(sampleThreads);
  const startMs = performance.now();
  await round();
  const seconds = (performance.now() - startMs) / 1000;
  await delay(SETTLE_MS);
  const figures: Measured = { total: 0, rate: replay.valueBytes / 1e6 / seconds / workload.brokers };
  for (const [index, pid] of pids.entries()) {
    for (const [kind, used] of Object.entries({ ...timesBetween(before[index]!, sampleThreads(pid)) }))
      for (const key of [kind, 'total']) figures[key] = (figures[key] ?? 0) + used / (replay.valueBytes / 1e9);
  }
  const counted = stopCounting && { instructions: (await stopCounting()) / replay.valueBytes };
  await replay.verify();
  return { ...figures, ...counted, ...(replay.latenciesMs && { latency: median(replay.latenciesMs) }) };
}

async function replayEach(subjects: Subject[], options?: { isWarmUp: boolean }) {
  for (const { replay } of subjects) await (await replay.prepare(options))();
}

/** Profiles the first broker in rounds of their own, because the profiler costs CPU time. */
async function writeProfile(subject: Subject, directory: string, print: Note) {
  const profile = await profileDuring(subject.pids[0]!, () =>
    replayEach(Array<Subject>(PROFILED_ROUNDS).fill(subject)),
  );
  const file = join(directory, `${subject.workload.name}-${subject.side.name}.cpuprofile`);
  mkdirSync(directory, { recursive: true });
  writeFileSync(file, JSON.stringify(profile));
  for (const line of [file, ...topFunctions(profile, PROFILED_FUNCTIONS)]) print(line);
}

async function warmUp(subjects: Subject[], kafkaSeconds: number, print: Note) {
  const ofKafka = subjects.filter(({ side }) => side === apacheKafka);
  if (ofKafka.length > 0) {
    print(`warming up ${apacheKafka.name} for ${kafkaSeconds} s`);
    const endMs = performance.now() + 1000 * kafkaSeconds;
    do await replayEach(ofKafka, { isWarmUp: true });
    while (performance.now() < endMs);
  }
  const ofMilena = subjects.filter(({ side }) => side !== apacheKafka);
  for (let round = 1, cold = ofMilena; cold.length > 0; round += 1) {
    await replayEach(cold, { isWarmUp: true });
    cold = cold.filter(({ workload }) => workload.warmUpRounds > round);
  }
}

async function measureSubjects(subjects: Subject[], { rounds, kafkaWarmUpSeconds, profileDirectory, print }: Options) {
  await warmUp(subjects, kafkaWarmUpSeconds, print);
  const hasCounters = await canCountInstructions();
  const results: Results = {};
  for (let round = 0; round < rounds; round += 1) {
    // The order alternates, so that no side always inherits the other's background work.
    for (const subject of round % 2 === 0 ? subjects : subjects.toReversed())
      note((results[subject.workload.name] ??= {}), subject.side, await measureRound(subject, hasCounters));
  }
  if (profileDirectory !== undefined)
    for (const subject of subjects)
      if (subject.side !== apacheKafka) await writeProfile(subject, profileDirectory, print);
  return results;
}

/**
 * Starts new clusters for workloads that have the same setup, and measures them. Throws on any error in a response,
 * with the recent logs of Milena's nodes.
 */
export async function measureSetup(workloads: Workload[], options: Options) {
  const security = await makeSecurityDirectory();
  const clusters = new Map<string, Awaited<ReturnType<typeof startClusterFor>>>();
  try {
    const subjects = [];
    for (const workload of workloads) {
      for (const side of options.sides) {
        if (side === apacheKafka && workload.setup === 'three machines') continue;
        const key = `${side.name} ${workload.brokers}`;
        if (!clusters.has(key)) clusters.set(key, await startClusterFor(side, workload, security));
        const { pids, client } = clusters.get(key)!;
        subjects.push({ workload, side, pids, replay: await createReplay(client(workload), workload) });
      }
    }
    return await measureSubjects(subjects, options);
  } catch (error) {
    throw error instanceof Error ? withDetails(error, logsOfLatestClusters().join('\n')) : error;
  } finally {
    await Promise.all([...clusters.values()].map((cluster) => cluster.stop()));
    security.remove();
  }
}
