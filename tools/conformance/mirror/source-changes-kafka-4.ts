import type { Note, CaseContext } from '../harness/case-context.ts';
import { withLinkedClusters } from '../harness/mirror/linked-clusters.ts';
import { checkSourceChanges, SOURCE_SETTINGS } from '../harness/mirror/source-changes.ts';

export const title =
  'a mirror of Apache Kafka 4.4 follows or reports truncation, retention, deletion and corruption, and loses nothing silently';
export const needs = ['kcat', 'rawClient', 'kafkaTools'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'full';
export const timeoutMs = 900_000;

export function run(note: Note, { startCluster }: CaseContext) {
  return withLinkedClusters(
    { startCluster, source: { version: '4.4', brokers: 3, set: SOURCE_SETTINGS }, cluster: { brokers: 2 } },
    (clusters) => checkSourceChanges(clusters, note),
  );
}
