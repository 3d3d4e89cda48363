// Time until a test has produced and consumed its first record, with milena-kafka and with Apache Kafka's jars.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { startApacheKafka } from '../conformance/harness/apache-kafka.ts';
import type { Note } from '../conformance/harness/case-context.ts';
import { shareOfMemory } from '../conformance/harness/footprint.ts';
import { withPackage } from '../conformance/harness/package/install.ts';
import type { Prerequisite } from '../conformance/harness/prerequisites.ts';
import { run as runCommand } from '../conformance/harness/process.ts';
import { runRounds, printFigures } from './compare/rounds.ts';
import type { Figures } from './compare/workloads.ts';

export const title = 'from nothing to the first record that kafkajs has written and read';
export const needs: Prerequisite[] = ['kafkaTools'];

const firstRecord = async (cwd: string, how: string): Promise<{ readyMs: number; ms: number; mb: number }> =>
  JSON.parse((await runCommand(process.execPath, ['first-record.mjs', how], { cwd })).stdout);

function milena(cwd: string, how: string) {
  if (how.startsWith('first')) rmSync(join(cwd, 'node_modules', '.cache'), { recursive: true, force: true });
  return firstRecord(cwd, how);
}

async function apacheKafka(cwd: string) {
  const began = performance.now();
  const kafka = await startApacheKafka({
    set: { 'group.initial.rebalance.delay.ms': '0', 'offsets.topic.num.partitions': '1' },
  });
  const readyMs = performance.now() - began;
  try {
    const { ms } = await firstRecord(cwd, kafka.address);
    return { readyMs, ms: readyMs + ms, mb: (shareOfMemory(kafka.nodes[0]!.pid) * 2 ** 20) / 1e6 };
  } finally {
    await kafka.stop();
  }
}

export const run = (print: Note) =>
  withPackage(async ({ project }) => {
    const figures: Figures = {};
    const ways = ['first after installing', 'alone', 'shared'].map((name) => ({ name }));
    await runRounds(ways, ({ name }) => milena(project, name), 9, figures);
    await runRounds([{ name: 'Apache Kafka' }], () => apacheKafka(project), 3, figures);
    printFigures(figures, print);
  });
