import type { Note, CaseContext } from '../harness/case-context.ts';
import { killsUnderLoad } from '../harness/kills-under-load.ts';

export const title =
  'ten rounds of kill -9 of the busiest broker and the active controller: no record is lost, duplicated or reordered';
export const needs = ['kcat', 'python'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'core';
export const isQuiet = true;
export const timeoutMs = 360_000;

const rounds = 10;

export async function run(note: Note, { startCluster }: CaseContext) {
  // The rounds kill the same broker several times a minute.
  const cluster = await startCluster({ set: ['broker.session.timeout.ms=3000', 'broker.fast.fencing.backoff.ms=0'] });
  try {
    await killsUnderLoad(cluster, rounds, note);
  } finally {
    await cluster.stop();
  }
}
