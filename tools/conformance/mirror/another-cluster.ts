import { deepStrictEqual } from 'node:assert/strict';
import { renameSync, rmSync } from 'node:fs';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { untilIdentical } from '../harness/mirror/compare-replicas.ts';
import { withLinkedClusters, type LinkedClusters } from '../harness/mirror/linked-clusters.ts';

export const title =
  "a link takes nothing from another cluster at its source's address, and continues when the source returns";
export const needs = ['kcat', 'kafkaTools'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;

const OTHER_CLUSTER_ID = 'b3RoZXItY2x1c3Rlci1pZA';

async function check(clusters: LinkedClusters) {
  const { source } = clusters;
  const node = source.nodes[0]!;
  await clusters.createSourceTopics({ orders: {}, 'only-original': {} });
  await clusters.produce('orders', 'a');
  await clusters.createLink();
  await clusters.untilMirrored('orders');

  // The other cluster has the same certificate, user and password, and a longer topic with the same name.
  await node.kill();
  renameSync(node.data, `${node.data}-original`);
  await node.start(OTHER_CLUSTER_ID);
  await node.isReady();
  await source.admitLinkUser();
  await clusters.createSourceTopics({ orders: {}, 'only-other': {} });
  for (const value of ['x', 'y']) await clusters.produce('orders', value);
  await clusters.untilLink(({ errorMessage = '' }) => errorMessage.includes(OTHER_CLUSTER_ID));
  await clusters.untilTopic('orders', ({ errorMessage = '' }) => errorMessage.includes(OTHER_CLUSTER_ID));
  await clusters.mirror('promote --idle 1s', 1);
  await clusters.mirror('promote --idle 1s --timeout 5s --accept SOURCE_UNAVAILABLE', 124);
  await clusters.mirror('resume');
  await clusters.mirror('verify', 5);
  const states = Object.entries(await clusters.topics()).map(([name, { state }]) => `${name} ${state}`);
  deepStrictEqual(states, ['only-original STATE_MIRRORING', 'orders STATE_MIRRORING']);
  deepStrictEqual(await clusters.read('orders'), ['0 a']);

  await node.kill();
  rmSync(node.data, { recursive: true });
  renameSync(`${node.data}-original`, node.data);
  await node.start();
  await node.isReady();
  await source.admitLinkUser();
  await clusters.untilLink(({ errorMessage }) => !errorMessage);
  await clusters.produce('orders', 'b');
  await untilIdentical(clusters, 'orders');
}

export function run(_note: Note, { startCluster }: CaseContext) {
  return withLinkedClusters({ startCluster }, check);
}
