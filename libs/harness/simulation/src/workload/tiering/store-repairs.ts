import { failure, type Result } from '@milena/model';
import { sleep } from '@milena/platform';
import { TOPICS } from '../../checkers/tiering/required-records';
import { isEnabled } from '../../checkers/tiering/tiering-checkers';
import type { OperatedCluster } from '../../nodes/operated-cluster';

const DOWN = failure('BROKER_NOT_AVAILABLE', 'the broker is down');

/** Runs `milena cluster take-over-store` as the gateway does: a dry run on every broker, and then on the first. */
export async function takeOverStore({ brokers }: OperatedCluster): Promise<Result<unknown>> {
  for (const { server } of brokers) {
    const checked = (await server?.backup?.takeOverStore({ validateOnly: true })) ?? DOWN;
    if (!checked.ok) return checked;
  }
  return (await brokers[0]?.server?.backup?.takeOverStore({ validateOnly: false })) ?? DOWN;
}

/** Runs `milena topic rebuild-manifest` for every topic with a remote log, until it succeeds. */
export async function rebuildManifests(cluster: OperatedCluster): Promise<void> {
  for (const topic of TOPICS) {
    await cluster.untilNone(async () => {
      const { image, brokers, world } = cluster;
      const topicId = image.topicByName(topic)?.id ?? '';
      if (!isEnabled(image, topic) && !image.remoteLog(topicId, 0)?.manifest) return undefined;
      const leader = brokers.find(({ nodeId }) => nodeId === image.partition(topicId, 0)?.leader);
      const rebuilt =
        (await leader?.server?.remoteLogs?.rebuildManifest({ topicId, partition: 0, validateOnly: false })) ?? DOWN;
      if (rebuilt.ok && rebuilt.value.isNeeded) world.mark('a manifest was rebuilt');
      return rebuilt.ok ? undefined : `the manifest of ${topic} is not rebuilt (${rebuilt.error.message})`;
    });
  }
}

/** Runs `milena cluster resume-retention --delete-expired` until it succeeds. */
export function resumeRetention(cluster: OperatedCluster): Promise<void> {
  return cluster.untilNone(async () => {
    const resumed = (await cluster.brokers[0]?.server?.remoteLogs?.resumeRetention(false)) ?? DOWN;
    return resumed.ok ? undefined : `retention is not resumed (${resumed.error.message})`;
  });
}

/** Makes every broker upload its parts of the backup, until all succeed. */
export function backUp(cluster: OperatedCluster): Promise<void> {
  return cluster.untilNone(async () => {
    const statuses = await Promise.all(
      cluster.brokers.map(async ({ server }) => (await server?.backup?.backUp())?.status),
    );
    const problem = statuses.map((status) => (status ? status.error + status.suspendedReason : 'down')).join('');
    return problem === '' ? undefined : `the backup fails (${problem})`;
  });
}

/** Runs `milena restore --take-over` to its end. */
export async function restore(
  { brokers, world }: OperatedCluster,
  { allowDataLoss }: { readonly allowDataLoss: boolean },
): Promise<Result<unknown>> {
  const restores = brokers[0]?.server?.backup?.restores;
  if (restores === undefined) return DOWN;
  const flags = { validateOnly: false, takeOver: true, allowDataLoss, unlimitedRetention: false };
  const ofCluster = { asOfMs: 0, topic: '', topicId: '', newTopic: '', verify: false, checksums: false };
  const started = restores.start({ principal: 'User:simulation', remoteAddress: 'outside:1', ...flags, ...ofCluster });
  if (!started.ok) return started;
  while (restores.isRunning) await sleep(world.time.timers, 50);
  return restores.read({ ...started.value, position: Number.MAX_SAFE_INTEGER });
}
