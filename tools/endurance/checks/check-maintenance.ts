// Retention, compaction and metadata snapshots have happened, so the other checks have seen their effects.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { COMPACTED_TOPIC, LARGE_TOPIC } from '../clients/workload.ts';
import type { History } from '../history.ts';

/** In a shorter run, the logs may not have grown enough. Real time is no measure: a slow machine also writes slowly. */
const PLANNED_MINUTES_MIN = 10;
const SNAPSHOT_AFTER_BOOTSTRAP = /^0*[1-9]\d*-\d+\.checkpoint$/;

/** Call it after the audit. `plannedMinutes` is the planned length of the steps that have run. */
export function checkMaintenance(
  controllers: { name: string; logDirectory: string }[],
  history: History,
  plannedMinutes: number,
) {
  if (plannedMinutes < PLANNED_MINUTES_MIN) return [];
  const acks = history.of('ack');
  const isCompacted = ({ topic }: { topic: string }) => topic === COMPACTED_TOPIC;
  const hasSnapshot = ({ logDirectory }: { logDirectory: string }) =>
    readdirSync(join(logDirectory, '__cluster_metadata-0')).some((name) => SNAPSHOT_AFTER_BOOTSTRAP.test(name));
  const problems = [];
  if (!history.of('log-start').some(({ topic, offset }) => topic === LARGE_TOPIC && offset > 0))
    problems.push(`retention has deleted nothing in ${LARGE_TOPIC}`);
  if (history.of('read').filter(isCompacted).length >= acks.filter(isCompacted).length)
    problems.push(`compaction has removed nothing in ${COMPACTED_TOPIC}`);
  if (!controllers.some(hasSnapshot)) problems.push('no controller has written a metadata snapshot');
  return problems.map((message) => ({ message }));
}
