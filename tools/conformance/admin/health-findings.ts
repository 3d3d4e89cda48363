import type { Note, CaseContext } from '../harness/case-context.ts';
import { checkTableIsComplete, ROW_GROUPS } from '../harness/health-findings/finding-table.ts';
import { runRows } from '../harness/health-findings/run-rows.ts';

export const title = 'every health finding appears on a real cluster, and disappears after the remedy that it names';
export const needs = ['kcat', 'mount', 'failingDisk', 'zookeeperTools', 'seaweedfs'];
export const tier = 'full';
export const timeoutMs = 1_500_000;

export async function run(note: Note, { startCluster }: CaseContext) {
  await checkTableIsComplete();
  await runRows(ROW_GROUPS, { startCluster, note });
}
