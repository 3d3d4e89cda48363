// What an operator does to a cluster with tiered storage. Each function takes an `OperatedCluster`.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CliOutputs } from '../clients/cli-outputs.ts';
import { partitionsOf } from '../clients/kcat.ts';
import { WITHIN_MS, type OperatedCluster } from '../health-findings/operated-cluster.ts';
import { until, withDetails } from '../process.ts';
import { temporaryDirectory } from '../temporary-directory.ts';

/** Waits until `milena cluster tiered-storage` shows `state`, such as `DIVERGED`, for every broker. Returns its report. */
export function untilStoreState(operated: OperatedCluster, state: string) {
  let report: CliOutputs['cluster tiered-storage'];
  return until(`the store's state ${state}`, WITHIN_MS, async () => {
    report = JSON.parse(await operated.milena(['cluster', 'tiered-storage', '-o', 'json']));
    const inState = report.brokers.filter((broker) => broker.state === `STATE_${state}`);
    return inState.length === operated.cluster.ids('broker').length && report;
  }).catch((error: Error) => Promise.reject(withDetails(error, JSON.stringify(report))));
}

/** Gives partition 0 of a topic these replicas, and moves its leadership to the first with a preferred election. */
export async function electFirst(operated: OperatedCluster, topic: string, replicas: number[]) {
  await operated.milena(['topic', 'reassign', topic, `0=${replicas}`, '--wait']);
  await operated.milena(['topic', 'elect-leader', topic]);
  await until(`broker ${replicas[0]} to lead ${topic}`, WITHIN_MS, async () => {
    return (await partitionsOf(operated.cluster.bootstrap, topic))[0]!.leader === replicas[0];
  });
}

/** Stops all nodes, and copies their log directories. Returns the copy, as the `data` of another cluster. */
export async function takeColdBackup(operated: OperatedCluster) {
  const { cluster } = operated;
  const copy = temporaryDirectory('milena-cold-backup');
  for (const role of ['gateway', 'broker', 'controller'] as const)
    for (const id of cluster.ids(role)) await operated.stop(id);
  const filter = (path: string) => !/(-\d+\.properties|\.lock(\.holder)?)$/.test(path);
  cpSync(cluster.data, copy, { recursive: true, preserveTimestamps: true, filter });
  // `milena dev` then gives the copy configuration files and ports of its own.
  const layout = join(copy, 'cluster.json');
  const withoutPorts = (key: string, value: unknown) => (key === 'listeners' ? {} : value);
  writeFileSync(layout, JSON.stringify(JSON.parse(readFileSync(layout, 'utf8')), withoutPorts));
  return copy;
}
