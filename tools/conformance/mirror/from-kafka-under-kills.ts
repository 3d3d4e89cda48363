import type { PartitionMetadata } from 'kafkajs';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { untilStatus, withLinkedClusters, type LinkedClusters } from '../harness/mirror/linked-clusters.ts';
import { moveApplications } from '../harness/mirror/move-applications.ts';
import type { SourceKafka } from '../harness/mirror/source-kafka.ts';
import type { Workload } from '../harness/mirror/workload.ts';

export const title =
  'applications move from three brokers of Apache Kafka 4.4 and lose and repeat nothing, with kill -9 on both sides';
export const needs = ['kcat', 'kafkaStreams', 'kafkaTools'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'full';
export const timeoutMs = 900_000;

const REJOIN_WITHIN_MS = 180_000;

async function sourcePartitions(source: SourceKafka) {
  return (await source.admin.fetchTopicMetadata({ topics: ['payments'] })).topics[0]!.partitions;
}

/** Kills the leaders of one partition on both sides at once. The mirror must advance before they return. */
async function killLeaders(clusters: LinkedClusters, workload: Workload, partition: number) {
  const { source, cluster } = clusters;
  const { leader } = (await sourcePartitions(source)).find(({ partitionId }) => partitionId === partition)!;
  const leaderId = (await clusters.partitions('payments'))[partition]!.leaderId!;
  const node = source.nodes[leader - 1]!;
  await Promise.all([node.kill(), cluster.kill9('broker', leaderId)]);
  await workload.advances('acked');
  await clusters.untilMirrored('payments');
  cluster.restart('broker', leaderId);
  await node.start();
  await node.isReady();
  await cluster.inEveryIsr('payments', leaderId, REJOIN_WITHIN_MS);
  const isInSync = (partitions: readonly PartitionMetadata[]) => partitions.every(({ isr }) => isr.length === 3);
  await untilStatus('the ISRs of the source', () => sourcePartitions(source), isInSync);
}

export function run(note: Note, { startCluster, rounds = 3 }: CaseContext) {
  const source = { brokers: 3, set: { 'min.insync.replicas': '2', 'transaction.state.log.min.isr': '2' } };
  const cluster = { controllers: 3, brokers: 3, set: ['min.insync.replicas=2'] };
  return withLinkedClusters({ startCluster, source, cluster }, (clusters) =>
    moveApplications(clusters, note, {
      async underLoad(workload) {
        for (let round = 0; round < rounds; round += 1) await killLeaders(clusters, workload, round % 3);
        note(`${rounds} leaders killed on each side`);
      },
      whilePromoting: () => clusters.cluster.killController(),
    }),
  );
}
