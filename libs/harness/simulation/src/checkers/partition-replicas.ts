import type { PartitionLog } from '@milena/log-store';
import { NO_EPOCH, offset, topicPartitionName, type TopicPartition } from '@milena/model';
import type { BrokerNode } from '../nodes/broker-node';
import type { BatchMark } from '../read-log';
import type { World } from '../world';
import { comparableParts } from './compacted-logs';
import { checkLogMatching } from './log-matching';

/**
 * Checks log matching (P4) and the leader epoch caches (P6) on the files of running brokers. A cache need not have the
 * epoch of a batch below the log start offset, nor of one whose epoch a tiered log has yet to download.
 */
export function checkReplicasMatch(
  world: World,
  brokers: readonly BrokerNode[],
  partitions: readonly TopicPartition[],
): void {
  for (const partition of partitions) {
    const replicas = replicasOf(brokers, partition);
    checkLogMatching(world, replicas);
    checkEpochCaches(world, { brokers, partition, replicas });
  }
}

function checkEpochCaches(
  world: World,
  {
    brokers,
    partition,
    replicas,
  }: { brokers: readonly BrokerNode[]; partition: TopicPartition; replicas: ReadonlyMap<string, readonly BatchMark[]> },
): void {
  for (const broker of brokers) {
    const log = broker.replica(partition);
    if (log === undefined || log.failure !== undefined) continue;
    const wrong = replicas.get(broker.host)?.find((batch) => hasWrongEpoch(log, batch));
    if (wrong === undefined) continue;
    const text = `the batch at ${wrong.baseOffset} has epoch ${wrong.epoch}, but the cache has ${log.epochAt(offset(wrong.lastOffset))}`;
    world.report('P6 leader epoch cache matches the log', `${broker.host} ${topicPartitionName(partition)}: ${text}`);
  }
}

function hasWrongEpoch(log: PartitionLog, batch: BatchMark): boolean {
  const first = offset(Math.min(Math.max(batch.baseOffset, log.logStartOffset), batch.lastOffset));
  const cached = log.epochAt(first);
  if (cached !== NO_EPOCH) return cached !== batch.epoch;
  return first >= log.logStartOffset && !(log.isTiered && log.tiering.lacksEpochs);
}

/** Checks log matching (P4) for compacted partitions, on the batches that all replicas still have, and P6. */
export function checkCompactedReplicasMatch(
  world: World,
  brokers: readonly BrokerNode[],
  partitions: readonly TopicPartition[],
): void {
  for (const partition of partitions) {
    const replicas = replicasOf(brokers, partition);
    checkLogMatching(world, comparableParts(replicas));
    checkEpochCaches(world, { brokers, partition, replicas });
  }
}

/** Checks P4: once no request is in flight, all replicas hold the same batches. */
export function checkReplicasEqual(
  world: World,
  brokers: readonly BrokerNode[],
  partitions: readonly TopicPartition[],
): void {
  for (const partition of partitions) {
    const texts = brokers.map((node) => JSON.stringify(node.log(partition)));
    if (new Set(texts).size === 1) continue;
    world.report(
      'P4 replicas equal',
      `${topicPartitionName(partition)} differs: ${texts.map((text) => text?.slice(-300)).join(' | ')}`,
    );
  }
}

function replicasOf(
  brokers: readonly BrokerNode[],
  partition: TopicPartition,
): ReadonlyMap<string, readonly BatchMark[]> {
  return logsOf(brokers.map((node) => [node.endpoint.host, node.log(partition)]));
}

/** Returns the logs by host, leaving out those that are undefined. */
export function logsOf<Mark>(
  logs: readonly (readonly [string, readonly Mark[] | undefined])[],
): ReadonlyMap<string, readonly Mark[]> {
  return new Map(logs.flatMap(([host, marks]) => (marks === undefined ? [] : [[host, marks] as const])));
}
