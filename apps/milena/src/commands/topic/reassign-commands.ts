import { setTimeout as delay } from 'node:timers/promises';
import { CommandFailure, partitionNumber, placement, printRows, type Column } from '@milena/cli-runtime';
import { throwOnError, withCluster, type ClusterOptions, type KafkaClient } from '@milena/cli-runtime/kafka';
import { REASSIGNMENT_THROTTLE_KEY } from '@milena/config-schema';
import { alterPartitionReassignments, listPartitionReassignments } from '@milena/kafka-protocol';
import { compareTopicPartitions } from '@milena/model';
import { alterConfigs } from '../config/config-commands';

/** Timeout of the AlterPartitionReassignments request. The client waits 5 s longer for the response. */
const CHANGE_TIMEOUT_MS = 15_000;
const CHANGE_BOUNDS = { timeoutMs: CHANGE_TIMEOUT_MS + 5_000 };
/** Poll interval of `--wait`. */
const POLL_INTERVAL_MS = 500;

export interface ReassignOptions extends ClusterOptions {
  readonly cancel?: true;
  readonly keepReplicationFactor?: true;
  /** Bytes per second. */
  readonly throttle?: number;
  readonly wait?: true;
}

interface ReassignmentRow {
  readonly topic: string;
  readonly partition: number;
  readonly replicas: readonly number[];
  readonly adding: readonly number[];
  readonly removing: readonly number[];
}

const COLUMNS: readonly Column<ReassignmentRow>[] = [
  { heading: 'TOPIC', cell: ({ topic }) => topic },
  { heading: 'PARTITION', cell: ({ partition }) => partition },
  { heading: 'REPLICAS', cell: ({ replicas }) => replicas.join(',') },
  { heading: 'ADDING', cell: ({ adding }) => adding.join(',') || '-' },
  { heading: 'REMOVING', cell: ({ removing }) => removing.join(',') || '-' },
];

/**
 * `milena topic reassign <topic> [partition=broker,...]...`: starts or cancels reassignments, then prints the topic's
 * reassignments in progress.
 */
export async function reassignTopic(topic: string, words: readonly string[], options: ReassignOptions): Promise<void> {
  if (options.cancel !== true && words.length === 0) {
    throw new CommandFailure(
      2,
      `topic ${topic}: specify the new replicas of each partition, such as 0=1,2,3, or --cancel`,
    );
  }
  const requested = words.map((word) =>
    options.cancel === true ? { partition: partitionNumber(word, 'partition') } : placement(word),
  );
  await withCluster(options, async ({ any: client }) => {
    if (options.throttle !== undefined) {
      // Before the reassignment, which would otherwise start at the default rate. The controller deletes the config.
      const changes = [{ name: REASSIGNMENT_THROTTLE_KEY, value: `${options.throttle}`, change: 'set' as const }];
      await alterConfigs(client, { resource: 'topic', name: topic, changes, validateOnly: false });
    }
    const named = requested.map(({ partition }) => partition);
    const isAll = options.cancel === true && named.length === 0;
    const partitions = isAll
      ? (await ongoingReassignments(client, topic)).map(({ partition }) => ({
          partitionIndex: partition,
          replicas: null,
        }))
      : requested.map((each) => ({
          partitionIndex: each.partition,
          replicas: 'brokerIds' in each ? each.brokerIds : null,
        }));
    if (partitions.length > 0) {
      const response = await client.request(
        alterPartitionReassignments,
        {
          timeoutMs: CHANGE_TIMEOUT_MS,
          allowReplicationFactorChange: options.keepReplicationFactor !== true,
          topics: [{ name: topic, partitions }],
        },
        CHANGE_BOUNDS,
      );
      throwOnError(`topic ${topic}`, response.errorCode, response.errorMessage);
      for (const { partitionIndex, errorCode, errorMessage } of response.responses[0]?.partitions ?? []) {
        throwOnError(`partition ${topic}-${partitionIndex}`, errorCode, errorMessage);
      }
    }
    let rows = await ongoingReassignments(client, topic);
    while (options.wait === true && rows.length > 0) {
      await delay(POLL_INTERVAL_MS);
      rows = await ongoingReassignments(client, topic);
    }
    await printRows(options.output, rows, COLUMNS);
  });
}

/** `milena topic reassignments [topic...]`: prints the reassignments in progress. */
export async function listReassignments(topics: readonly string[], options: ClusterOptions): Promise<void> {
  await withCluster(options, async ({ any: client }) => {
    const all = await ongoingReassignments(client);
    const rows = all.filter(({ topic }) => topics.length === 0 || topics.includes(topic));
    await printRows(options.output, rows, COLUMNS);
  });
}

/** Lists the reassignments in progress, optionally of one topic, sorted by topic and partition. */
async function ongoingReassignments(client: KafkaClient, topic?: string): Promise<readonly ReassignmentRow[]> {
  const response = await client.request(listPartitionReassignments, { topics: null });
  throwOnError('reassignments', response.errorCode, response.errorMessage);
  const rows = response.topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, replicas, addingReplicas, removingReplicas }) => ({
      topic: name,
      partition: partitionIndex,
      replicas,
      adding: addingReplicas,
      removing: removingReplicas,
    })),
  );
  return rows.filter((row) => topic === undefined || row.topic === topic).sort(compareTopicPartitions);
}
