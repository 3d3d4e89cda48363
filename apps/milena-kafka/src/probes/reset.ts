import { deleteTopics } from '@milena/kafka-protocol';
import type { TopicPartition } from '@milena/model';
import type { Topics } from '../api/options';
import type { Cluster } from '../cluster/cluster';
import { ask, granted, TIMEOUT } from './ask';
import { emptyTopic } from './empty-topic';
import { partitionsOf, topicNames } from './partitions';
import { produceMessages } from './produce-messages';
import { createTopics, topicEntries } from './topics';

/** One that stayed open would hide from readers all that is written behind it. Its producer is fenced, as after a timeout. */
async function abortTransactions(cluster: Cluster): Promise<void> {
  for (const { context } of cluster.servers) {
    for (const { transactionalId, transaction } of context.transactions.list().transactions) {
      if (transaction.status !== 'Ongoing') continue;
      await cluster.activity.until(async () => {
        const { error } = await context.transactions.initProducerId({
          transactionalId,
          timeoutMs: transaction.timeoutMs,
        });
        return error === 'NONE' || `the transaction of ${transactionalId} cannot be aborted: ${error}`;
      });
    }
  }
}

/** Retention goes by the newest time in a segment, which is still to come once the clock is set back. */
function rollLogs(cluster: Cluster): void {
  const partitions = topicNames(cluster).flatMap((name) => partitionsOf(cluster, name));
  for (const { logs } of cluster.brokers) for (const at of partitions) logs?.get(at)?.roll();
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

/** Takes away the records and topics that a test has left, from under clients that stay connected; `first` are the topics of the start. */
export async function reset(cluster: Cluster, first: Topics | undefined): Promise<void> {
  await abortTransactions(cluster);
  if (cluster.time.wallAheadMs > 0) rollLogs(cluster);
  cluster.time.wallAheadMs = 0;
  const anew = new Map(topicEntries(first));
  const doomed = new Set(topicNames(cluster));
  for (const [name, options] of anew) {
    if (!(await emptyTopic(cluster, name, options))) continue;
    anew.delete(name);
    doomed.delete(name);
    await produceMessages(cluster, name, options.messages ?? []);
  }
  if (doomed.size > 0) {
    const { responses } = await ask(cluster.anyServer, deleteTopics, { topicNames: [...doomed], ...TIMEOUT });
    for (const outcome of responses) granted(`delete topic ${outcome.name}`, outcome);
  }
  await createTopics(cluster, Object.fromEntries(anew));
  await cluster.untilSettled();
  await keepLogStarts(cluster);
}

/** Deletes the groups without members, of all or of those that are named; gives the others. */
export async function forgetGroups(cluster: Cluster, only?: readonly string[]): Promise<readonly string[]> {
  const kept: string[] = [];
  for (const { context } of cluster.servers) {
    const { groups } = await context.groups.listGroups({ states: [], types: [] });
    const meant = groups.filter(({ groupId }) => only?.includes(groupId) ?? true);
    await context.groups.deleteGroups(meant.filter(({ state }) => state === 'Empty').map(({ groupId }) => groupId));
    kept.push(...meant.filter(({ state }) => state !== 'Empty').map(({ groupId }) => groupId));
  }
  return kept;
}
