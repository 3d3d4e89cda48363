// The process that runs one case:  node case-process.ts FILE CLUSTER-KIND [ROUNDS]
// It prints the case's notes. If the case fails, it also prints the error and the clusters' logs, and exits with 1.
import { resolve } from 'node:path';
import { foundLeaks, watchedEnvironment } from '../harness/canaries/canaries.ts';
import type { StartCluster } from '../harness/case-context.ts';
import { clusterKinds } from '../harness/cluster-kinds.ts';
import { logsOfLatestClusters } from '../harness/cluster.ts';
import type { CaseModule } from './find-cases.ts';

const [file = '', kind = '', rounds] = process.argv.slice(2);
const starters: Record<string, StartCluster> = clusterKinds;

// Every Milena process that the case starts gets canary secrets, and its output is searched for them.
const watched = watchedEnvironment();
Object.assign(process.env, watched);
try {
  const { run }: CaseModule = await import(resolve(file));
  let clustersStarted = 0;
  const startCluster: StartCluster = (options) => {
    clustersStarted += 1;
    return starters[kind]!(options);
  };
  await run(console.log, { startCluster, ...(rounds && { rounds: Number(rounds) }) });
  // A case that imports `startCluster` would pass on a plaintext KRaft cluster, under the name of another kind.
  if (kind !== 'quorum' && clustersStarted === 0)
    throw new Error(`the case started no cluster of kind ${kind}: it must call the startCluster that run() receives`);
  const leaks = foundLeaks(watched);
  if (leaks.length > 0) throw new Error(`a secret leaked ${leaks.length} times, first: ${JSON.stringify(leaks[0])}`);
} catch (error) {
  console.error(error);
  for (const log of logsOfLatestClusters()) console.error(log);
  process.exitCode = 1;
}
// A client library may still hold a socket or a timer.
process.exit();
