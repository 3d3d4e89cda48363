import { CommandFailure, isoTime, partitionNumber, printRows, type Column } from '@milena/cli-runtime';
import {
  kafkaFailure,
  LOG_ENDS,
  partitionEnds,
  withCluster,
  type ClusterClient,
  type ClusterOptions,
} from '@milena/cli-runtime/kafka';
import { alterShareGroupOffsets, deleteShareGroupOffsets, offsetCommit, offsetDelete } from '@milena/kafka-protocol';
import {
  checkOffsetReached,
  clampOffset,
  errorName,
  outOfRangeWarnings,
  unknownGroupWarning,
  type RequestedOffset,
} from '@milena/model';
import { printWarnings } from '../print-warnings';
import { reportTime } from '../report-time';
import { topicPartitions } from '../topic-partitions';
import { describeGroupOfType, groupType } from './group-types';

/** The last version of OffsetCommit that identifies topics by name instead of id. */
const BY_NAME_VERSION = 9;

/** Selects a group's offsets in a topic. An empty `partitions` means all partitions. */
export interface OffsetsOf {
  readonly groupId: string;
  readonly topic: string;
  readonly partitions: readonly string[];
}

export interface ResetOffsetsOptions extends ClusterOptions {
  /** The new position: `start`, `end`, an offset, or an ISO 8601 time. */
  readonly to: string;
  readonly dryRun?: boolean;
}

const COLUMNS: readonly Column<{ readonly topic: string; readonly partition: number }>[] = [
  { heading: 'TOPIC', cell: ({ topic }) => topic },
  { heading: 'PARTITION', cell: ({ partition }) => partition },
];

type Target = { readonly side: 'start' | 'end' } | { readonly offset: number } | { readonly timestamp: number };

function parseTarget(text: string): Target {
  if (text === 'start' || text === 'end') return { side: text };
  if (/^\d{1,15}$/.test(text)) return { offset: Number(text) };
  const timestamp = isoTime(text);
  reportTime('--to', timestamp);
  if (timestamp !== undefined) return { timestamp };
  throw new CommandFailure(2, `--to ${text}: must be start, end, an offset, or a time such as 2026-01-31T12:00:00Z`);
}

function partitionsOf(cluster: ClusterClient, { topic, partitions }: OffsetsOf): Promise<readonly number[]> {
  const named = partitions.map((text) => partitionNumber(text, 'partition'));
  return topicPartitions(cluster, topic, named);
}

async function offsetsAt(cluster: ClusterClient, of: OffsetsOf, target: Target) {
  const { topic } = of;
  const partitions = await partitionsOf(cluster, of);
  const at = async (timestamp: number) => (await partitionEnds(cluster, [topic], timestamp)).get(topic);
  // Read the end offsets first: a record written in between is then either found by the second lookup or after the end
  // offset.
  const ends = await at(LOG_ENDS.end);
  const firsts = await at('timestamp' in target ? target.timestamp : LOG_ENDS.start);
  const logs = partitions.map((partition) => {
    const end = ends?.get(partition);
    const first = firsts?.get(partition);
    if (end === undefined || first === undefined) throw kafkaFailure(`${topic}-${partition}`, 'LEADER_NOT_AVAILABLE');
    // For a time, `first` is the first offset at that time, or -1 if all records are older.
    return { topic, partition, logStartOffset: first < 0 ? end : first, highWatermark: end };
  });
  if ('offset' in target) checkOffset(logs.map((log) => ({ ...log, wanted: target.offset })));
  const wanted = 'offset' in target ? target.offset : 'side' in target && target.side === 'end' ? Infinity : 0;
  return logs.map((log) => ({ topic, partition: log.partition, offset: clampOffset(wanted, log) }));
}

function checkOffset(requests: readonly RequestedOffset[]): void {
  const reached = checkOffsetReached(requests);
  if (!reached.ok) throw new CommandFailure(2, `${reached.error.message}, such as --to 2026-01-31T12:00:00Z`);
  printWarnings(outOfRangeWarnings(requests));
}

const firstError = (topics: readonly { readonly partitions: readonly { readonly errorCode: number }[] }[]) =>
  topics.flatMap(({ partitions }) => partitions).find(({ errorCode }) => errorCode !== 0) ?? { errorCode: 0 };

/** `milena group reset-offsets`: resets the committed offsets of an inactive group in a topic (KIP-122). */
export async function resetOffsets(of: OffsetsOf, options: ResetOffsetsOptions): Promise<void> {
  const { groupId, topic: name } = of;
  const target = parseTarget(options.to);
  await withCluster(options, async (cluster) => {
    const rows = await offsetsAt(cluster, of, target);
    const partitions = rows.map(({ partition, offset }) => ({
      partitionIndex: partition,
      committedOffset: offset,
      committedMetadata: '',
    }));
    const body = { groupId, memberId: '', topics: [{ name, partitions }] };
    const type = await groupType(cluster, groupId);
    // As in Kafka's tool, a dry run fails too if the group is active.
    if (type !== undefined && (await describeGroupOfType(cluster, groupId, type)).members.length > 0)
      throw kafkaFailure(`group ${groupId}`, 'NON_EMPTY_GROUP');
    if (options.dryRun !== true)
      await cluster.callCoordinator(groupId, async (coordinator) => {
        if (type === 'share') {
          const starts = rows.map(({ partition, offset }) => ({ partitionIndex: partition, startOffset: offset }));
          const response = await coordinator.request(alterShareGroupOffsets, {
            groupId,
            topics: [{ topicName: name, partitions: starts }],
          });
          return response.errorCode === 0 ? firstError(response.responses) : response;
        }
        const outcome = firstError(
          (await coordinator.request(offsetCommit, body, { versionMax: BY_NAME_VERSION })).topics,
        );
        if (errorName(outcome.errorCode) === 'UNKNOWN_MEMBER_ID')
          throw kafkaFailure(`group ${groupId}`, 'NON_EMPTY_GROUP');
        return outcome;
      });
    await printRows(options.output, rows, [...COLUMNS, { heading: 'OFFSET', cell: ({ offset }) => offset }]);
    if (type === undefined) printWarnings([unknownGroupWarning(groupId, 'offsets')]);
  });
}

/**
 * `milena group delete-offsets`: deletes a group's committed offsets for a topic that it is not subscribed to
 * (KIP-496).
 */
export async function deleteOffsets(of: OffsetsOf, options: ClusterOptions): Promise<void> {
  const { groupId, topic } = of;
  await withCluster(options, async (cluster) => {
    const indexes = await partitionsOf(cluster, of);
    const topics = [{ name: topic, partitions: indexes.map((partitionIndex) => ({ partitionIndex })) }];
    const isShare = (await groupType(cluster, groupId)) === 'share';
    if (isShare && of.partitions.length > 0)
      throw new CommandFailure(
        2,
        `share group ${groupId}: offsets can be deleted only for an entire topic; name no partitions`,
      );
    await cluster.callCoordinator(groupId, async (coordinator) => {
      if (isShare) {
        const response = await coordinator.request(deleteShareGroupOffsets, {
          groupId,
          topics: [{ topicName: topic }],
        });
        return response.responses.find(({ errorCode }) => errorCode !== 0) ?? response;
      }
      const response = await coordinator.request(offsetDelete, { groupId, topics });
      return response.errorCode === 0 ? firstError(response.topics) : response;
    });
    await printRows(
      options.output,
      indexes.map((partition) => ({ topic, partition })),
      COLUMNS,
    );
  });
}
