import { deleteRecords, deleteTopics } from '@milena/kafka-protocol';
import type { TopicPartition } from '@milena/model';
import type { Topics } from '../api/options';
import type { Cluster } from '../cluster/cluster';
import { ask, granted, TIMEOUT } from './ask';
import { partitionsOf, topicNames } from './partitions';
import { produceMessages } from './produce-messages';
import { createTopics, topicEntries } from './topics';

/** False when a topic is gone, or keeps its records as a compacted one does. */
async function empty(cluster: Cluster, name: string): Promise<boolean> {
  const partitions = partitionsOf(cluster, name);
  for (const at of partitions) {
    const topics = [{ name, partitions: [{ partitionIndex: at.partition, offset: -1 }] }];
    const answer = await ask(cluster.leaderOf(at), deleteRecords, { topics, ...TIMEOUT });
    if (answer.topics[0]?.partitions[0]?.errorCode !== 0) return false;
  }
  return partitions.length > 0;
}

/** Deleted records come back when a follower that has not heard of it leads, or a broker that has not written it down restarts. */
async function keepLogStarts(cluster: Cluster): Promise<void> {
  const directories = cluster.brokers.flatMap(({ logs }) => logs ?? []);
  const partitions = topicNames(cluster).flatMap((name) => partitionsOf(cluster, name));
  const isAgreed = (at: TopicPartition) =>
    new Set(directories.flatMap((logs) => logs.get(at)?.logStartOffset ?? [])).size <= 1;
  await cluster.activity.until(() => partitions.every(isAgreed) || 'followers still have deleted records');
  await Promise.all(directories.map((logs) => logs.checkpoint()));
}

/** Takes away what a test has left, from under clients that stay connected; `first` are the topics of the start. */
export async function reset(cluster: Cluster, first: Topics | undefined): Promise<void> {
  cluster.time.wallAheadMs = 0;
  const anew = new Map(topicEntries(first));
  const doomed = new Set(topicNames(cluster));
  for (const [name, { messages = [] }] of anew) {
    if (!(await empty(cluster, name))) continue;
    anew.delete(name);
    doomed.delete(name);
    await produceMessages(cluster, name, messages);
  }
  if (doomed.size > 0) {
    const { responses } = await ask(cluster.anyServer, deleteTopics, { topicNames: [...doomed], ...TIMEOUT });
    for (const outcome of responses) granted(`delete topic ${outcome.name}`, outcome);
  }
  for (const { context } of cluster.servers) {
    const { groups } = await context.groups.listGroups({ states: ['Empty'], types: [] });
    await context.groups.deleteGroups(groups.map(({ groupId }) => groupId));
  }
  await createTopics(cluster, Object.fromEntries(anew));
  await cluster.untilSettled();
  await keepLogStarts(cluster);
}
