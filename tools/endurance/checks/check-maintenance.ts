// Compaction and metadata snapshots have happened, so the other checks have seen their effects.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { COMPACTED_TOPIC } from '../clients/workload.ts';
import type { History } from '../history.ts';

/** In a shorter run, the logs may not have grown enough. */
const RUN_MS_MIN = 8 * 60_000;
const SNAPSHOT_AFTER_BOOTSTRAP = /^0*[1-9]\d*-\d+\.checkpoint$/;

/** Call it after the audit. */
export function checkMaintenance(controllers: { name: string; logDirectory: string }[], history: History) {
  const acks = history.of('ack');
  if (acks.at(-1)!.at - acks[0]!.at < RUN_MS_MIN) return [];
  const isCompacted = ({ topic }: { topic: string }) => topic === COMPACTED_TOPIC;
  const hasSnapshot = ({ logDirectory }: { logDirectory: string }) =>
    readdirSync(join(logDirectory, '__cluster_metadata-0')).some((name) => SNAPSHOT_AFTER_BOOTSTRAP.test(name));
  const problems = [];
  if (history.of('read').filter(isCompacted).length >= acks.filter(isCompacted).length)
    problems.push(`compaction has removed nothing in ${COMPACTED_TOPIC}`);
  if (!controllers.some(hasSnapshot)) problems.push('no controller has written a metadata snapshot');
  return problems.map((message) => ({ message }));
}
