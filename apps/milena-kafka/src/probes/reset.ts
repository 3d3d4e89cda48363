import { deleteTopics } from '@milena/kafka-protocol';
import type { TopicPartition } from '@milena/model';
import type { SeedTopic } from '@milena/seed';
import type { Cluster } from '../cluster/cluster';
import { sendDirectRequest, requireSuccess, TIMEOUT } from './send-direct-request';
import { emptyTopic } from './empty-topic';
import { partitionsOf, topicNames } from './partitions';
import { produceMessages } from './produce-messages';
import { createTopics } from './topics';

/**
 * Aborts open transactions, which would hide all later records from `read_committed` consumers. Their producers are
 * fenced, as after a transaction timeout.
 */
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

/**
 * Rolls all segments. Retention uses a segment's largest timestamp, which would be in the future once the clock is set
 * back.
 */
function rollLogs(cluster: Cluster): void {
  const partitions = topicNames(cluster).flatMap((name) => partitionsOf(cluster, name));
  for (const { logs } of cluster.brokers) for (const at of partitions) logs?.get(at)?.roll();
}

/**
 * Waits until all replicas agree on the log start offsets, then checkpoints them. Otherwise deleted records would
 * reappear after a leader change or a broker restart.
 */
async function checkpointLogStartOffsets(cluster: Cluster): Promise<void> {
  const directories = cluster.brokers.flatMap(({ logs }) => logs ?? []);
  const partitions = topicNames(cluster).flatMap((name) => partitionsOf(cluster, name));
  const isAgreed = (at: TopicPartition) =>
    new Set(directories.flatMap((logs) => logs.get(at)?.logStartOffset ?? [])).size <= 1;
  await cluster.activity.until(() => partitions.every(isAgreed) || 'followers still have deleted records');
  await Promise.all(directories.map((logs) => logs.checkpoint()));
}

/**
 * Deletes the records and topics that a test left behind, while clients stay connected. The initial topics, `first`,
 * are restored.
 */
export async function reset(cluster: Cluster, first: readonly SeedTopic[]): Promise<void> {
  await abortTransactions(cluster);
  if (cluster.time.wallAheadMs > 0) rollLogs(cluster);
  cluster.time.wallAheadMs = 0;
  const toCreate = new Set(first);
  const doomed = new Set(topicNames(cluster));
  for (const topic of first) {
    if (!(await emptyTopic(cluster, topic))) continue;
    toCreate.delete(topic);
    doomed.delete(topic.name);
    await produceMessages(cluster, topic.name, topic.messages);
  }
  if (doomed.size > 0) {
    const { responses } = await sendDirectRequest(cluster.anyServer, deleteTopics, {
      topicNames: [...doomed],
      ...TIMEOUT,
    });
    for (const outcome of responses) requireSuccess(`delete topic ${outcome.name}`, outcome);
  }
  await createTopics(cluster, [...toCreate]);
  await cluster.untilSettled();
  await checkpointLogStartOffsets(cluster);
}

/**
 * Deletes the groups without members, optionally only among `only`. Returns the ids of the groups that are not empty.
 */
export async function deleteEmptyGroups(cluster: Cluster, only?: readonly string[]): Promise<readonly string[]> {
  const retained: string[] = [];
  for (const { context } of cluster.servers) {
    const { groups } = await context.groups.listGroups({ states: [], types: [] });
    const meant = groups.filter(({ groupId }) => only?.includes(groupId) ?? true);
    await context.groups.deleteGroups(meant.filter(({ state }) => state === 'Empty').map(({ groupId }) => groupId));
    retained.push(...meant.filter(({ state }) => state !== 'Empty').map(({ groupId }) => groupId));
  }
  cluster.subscriptions.reset(cluster.servers.map(({ context }) => context.groups));
  return retained;
}
