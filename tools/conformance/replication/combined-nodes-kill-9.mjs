import { startCombinedNodes } from '../harness/combined-nodes.mjs';
import { killsUnderLoad } from '../harness/kills-under-load.mjs';

export const title =
  'three combined nodes (process.roles=broker,controller) lose, repeat and reorder nothing under the same kills';
export const needs = ['kcat', 'python'];
export const tier = 'rotation';
export const timeoutMs = 600_000;
export const covers = ['libs/process/', 'libs/core/replication/'];

const rounds = 6;

export async function run(note) {
  const cluster = await startCombinedNodes({ set: { 'broker.session.timeout.ms': '3000' } });
  try {
    await killsUnderLoad(cluster, rounds, note);
  } catch (error) {
    error.message += `\n${cluster.recentLog()}`;
    throw error;
  } finally {
    await cluster.stop();
  }
}
