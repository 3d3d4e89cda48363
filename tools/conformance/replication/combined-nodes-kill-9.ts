import type { Note } from '../harness/case-context.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import { killsUnderLoad } from '../harness/kills-under-load.ts';

export const title =
  'kill -9 of combined nodes (process.roles=broker,controller): no record is lost, duplicated or reordered';
export const needs = ['kcat', 'python'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const rounds = 6;

export async function run(note: Note) {
  const cluster = await startCombinedNodes({ set: { 'broker.session.timeout.ms': '3000' } });
  try {
    await killsUnderLoad(cluster, rounds, note);
  } finally {
    await cluster.stop();
  }
}
