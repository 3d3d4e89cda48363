// Runs the rows of the table of health findings: each produces a finding, and ends it with the remedy that it names.
import type { StartCluster, Note } from '../case-context.ts';
import { expect } from '../process.ts';
import { label, type OperatedCluster, type Finding, type StartRows } from './operated-cluster.ts';

export interface Row {
  /** The finding that the row proves. */
  code: string;
  /** Distinguishes the rows of one code. */
  variant?: string;
  /** Causes the finding in a healthy cluster. */
  produce: (cluster: OperatedCluster) => Promise<unknown>;
  /** The complete report, as labels in their order. Default: only `code`. */
  report?: string[];
  /** Codes that may also occur, before and after the remedy. */
  tolerated?: string[];
  /** Does what the finding's action says. */
  remedy: (cluster: OperatedCluster, finding: Finding) => Promise<unknown>;
  /** The report after the remedy. Default: no finding. */
  remaining?: string[];
  /** Undoes the rest, for the next row. */
  restore?: (cluster: OperatedCluster) => Promise<unknown>;
  /** Whether the next row needs a new cluster. */
  endsCluster?: boolean;
}

/**
 * Rows that share a cluster. `start` gets the case's `startCluster`, and a function that registers a clean-up.
 */
export interface RowGroup {
  start: StartRows;
  rows: Row[];
}

const nameOf = ({ code, variant }: Row) => (variant === undefined ? code : `${code}:${variant}`);

/**
 * Runs the rows of the groups, and throws at the end if any has failed. The variable HEALTH_FINDINGS selects rows, e.g.
 * `DISK_FULL,BROKER_FENCED:decommission`.
 */
export async function runRows(
  groups: RowGroup[],
  {
    startCluster,
    note,
    afterRows,
  }: {
    startCluster: StartCluster;
    note: Note;
    /** Runs on the cluster that a group leaves. */
    afterRows?: (cluster: OperatedCluster) => Promise<void>;
  },
) {
  const wanted = process.env.HEALTH_FINDINGS?.split(',');
  const isWanted = (row: Row) => wanted === undefined || wanted.includes(row.code) || wanted.includes(nameOf(row));
  expect(
    groups.some(({ rows }) => rows.some(isWanted)),
    `HEALTH_FINDINGS=${wanted} selects no row`,
  );
  const failures: string[] = [];
  const cleanUps: (() => unknown)[] = [];
  let cluster: OperatedCluster | undefined;
  const stopCluster = async () => {
    cluster = undefined;
    for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
  };
  for (const { start, rows } of groups) {
    for (const row of rows.filter(isWanted)) {
      const startedMs = performance.now();
      try {
        cluster ??= await start(startCluster, (cleanUp) => cleanUps.push(cleanUp));
        await runRow(row, cluster);
        note(`${nameOf(row)}: ${Math.round((performance.now() - startedMs) / 1_000)} s`);
        if (row.endsCluster === true) await stopCluster();
      } catch (error) {
        failures.push(
          `${nameOf(row)}: ${error instanceof Error ? error.stack : String(error)}\n${cluster?.cluster.recentLog() ?? ''}`,
        );
        await stopCluster();
      }
    }
    try {
      if (cluster !== undefined && failures.length === 0) await afterRows?.(cluster);
    } finally {
      await stopCluster();
    }
  }
  expect(failures.length === 0, `${failures.length} rows failed:\n${failures.join('\n\n')}`);
}

async function runRow(row: Row, cluster: OperatedCluster) {
  const { code, report = [code], tolerated = [], remaining = [] } = row;
  const untilReport = (when: string, labels: readonly string[]) =>
    cluster.untilFindings(`the findings [${labels}] ${when}`, (findings) => {
      return `${findings.filter((each) => !tolerated.includes(each.code)).map(label)}` === `${labels}`;
    });
  await untilReport('at the start', []);
  await row.produce(cluster);
  const findings = await untilReport('before the remedy', report);
  await row.remedy(
    cluster,
    findings.find((each) => each.code === code)!,
  );
  await untilReport('after the remedy', remaining);
  if (row.endsCluster === true) return;
  await row.restore?.(cluster);
  await cluster.deleteTopics();
}
