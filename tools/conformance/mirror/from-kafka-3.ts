import type { Note, CaseContext } from '../harness/case-context.ts';
import { withLinkedClusters } from '../harness/mirror/linked-clusters.ts';
import { moveApplications } from '../harness/mirror/move-applications.ts';

export const title = 'a consumer group and an exactly-once Streams application move from Apache Kafka 3.9 by a mirror';
export const needs = ['kcat', 'kafkaStreams', 'kafka3'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 400_000;

export function run(note: Note, { startCluster }: CaseContext) {
  return withLinkedClusters({ startCluster, source: { version: '3.9' } }, (clusters) =>
    moveApplications(clusters, note),
  );
}
