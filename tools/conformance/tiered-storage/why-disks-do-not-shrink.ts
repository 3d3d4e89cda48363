import type { Note, CaseContext } from '../harness/case-context.ts';
import { runRows } from '../harness/health-findings/run-rows.ts';
import { tieringRows } from '../harness/health-findings/tiering-rows.ts';

export const title =
  'with a store that denies access or is unreachable, and with an open transaction, cluster health and milena topic describe name the cause, and are clean afterwards';
export const needs = ['kcat', 'seaweedfs'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 400_000;

/** The case admin/health-findings runs the other rows too. */
const CODES = ['OBJECT_STORE_UNAVAILABLE', 'UPLOADS_DELAYED'];

export async function run(note: Note, { startCluster }: CaseContext) {
  const rows = tieringRows.rows.filter(({ code }) => CODES.includes(code));
  await runRows([{ ...tieringRows, rows }], { startCluster, note });
}
