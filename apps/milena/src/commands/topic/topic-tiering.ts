import { fromBinary } from '@bufbuild/protobuf';
import { timestampDate } from '@bufbuild/protobuf/wkt';
import { CommandFailure, printable, tableText, type Column } from '@milena/cli-runtime';
import { messageJson } from '@milena/cli-runtime/gateway';
import { throwOnError, type ClusterClient } from '@milena/cli-runtime/kafka';
import { describeLogDirs, TIERING_PARTITIONS_MAX } from '@milena/kafka-protocol';
import { PartitionTieringSchema, type PartitionTiering } from '@milena/proto/admin/tiered_storage';
import { printWarnings } from '../print-warnings';
import { sizeCell } from '../size-cell';

/** The number of partitions that a paragraph names. */
const NAMED_MAX = 10;

interface TieredTopic {
  readonly name: string;
  readonly partitions: readonly { readonly partitionIndex: number; readonly leaderId: number }[];
}

/** A partition of a tiered topic, as its leader describes it. */
export interface TieredPartition {
  readonly topic: string;
  readonly partition: number;
  readonly localBytes: number;
  readonly tiering: PartitionTiering;
}

/**
 * Queries the leaders for the tiering of `topics`, and returns their partitions in order. A leader that fails causes
 * only a warning, so that the command still shows the other partitions.
 */
export async function queryTiering(
  cluster: ClusterClient,
  topics: readonly TieredTopic[],
): Promise<readonly TieredPartition[]> {
  const leaderIds = new Set(topics.flatMap(({ partitions }) => partitions.map(({ leaderId }) => leaderId)));
  const described = await Promise.all(
    [...leaderIds]
      .filter((id) => id >= 0)
      .map((id) =>
        queryLeader(cluster, id, topics).catch((error: unknown) => {
          if (!(error instanceof CommandFailure)) throw error;
          printWarnings([`cannot show the tiered storage of the partitions that broker ${id} leads: ${error.message}`]);
          return [];
        }),
      ),
  );
  const positions = new Map(topics.map(({ name }, index) => [name, index]));
  const position = ({ topic }: TieredPartition): number => positions.get(topic) ?? 0;
  return described.flat().sort((left, right) => position(left) - position(right) || left.partition - right.partition);
}

async function queryLeader(cluster: ClusterClient, id: number, topics: readonly TieredTopic[]) {
  const client = await cluster.broker(id);
  const found: TieredPartition[] = [];
  for (const { name: topic, partitions } of topics) {
    const led = partitions.filter(({ leaderId }) => leaderId === id).map(({ partitionIndex }) => partitionIndex);
    for (let first = 0; first < led.length; first += TIERING_PARTITIONS_MAX) {
      const wanted = [{ topic, partitions: led.slice(first, first + TIERING_PARTITIONS_MAX) }];
      const { errorCode, results } = await client.request(describeLogDirs, { topics: wanted, includeTiering: true });
      throwOnError('cluster', errorCode);
      const replicas = results.flatMap((directory) => directory.topics.flatMap((each) => each.partitions));
      for (const { partitionIndex: partition, partitionSize: localBytes, tiering } of replicas)
        if (tiering.length > 0)
          found.push({ topic, partition, localBytes, tiering: fromBinary(PartitionTieringSchema, tiering) });
    }
  }
  return found;
}

/** Returns a function that gives the additional JSON fields of a partition. `tiering` is as in the admin API. */
export function tieringJson(partitions: readonly TieredPartition[]) {
  const byName = new Map(partitions.map((each) => [`${each.topic} ${each.partition}`, each]));
  return (topic: string, partition: number) => {
    const found = byName.get(`${topic} ${partition}`);
    return found && { localBytes: found.localBytes, tiering: messageJson(PartitionTieringSchema, found.tiering) };
  };
}

const COLUMNS: readonly Column<TieredPartition>[] = [
  { heading: 'TIERED TOPIC', cell: ({ topic }) => topic },
  { heading: 'PARTITION', cell: ({ partition }) => partition },
  {
    heading: 'REMOTE OFFSETS',
    cell: ({ tiering: { remoteStartOffset: start, remoteEndOffset: end } }) =>
      end === undefined ? undefined : `${start}-${end - 1n}`,
  },
  { heading: 'REMOTE', cell: ({ tiering }) => sizeCell(tiering.remoteBytes) },
  { heading: 'LOCAL FROM', cell: ({ tiering }) => tiering.localStartOffset?.toString() },
  { heading: 'LOCAL', cell: ({ localBytes }) => sizeCell(BigInt(localBytes)) },
  { heading: 'UPLOAD LAG', cell: ({ tiering }) => sizeCell(tiering.uploadLagBytes) },
  {
    heading: 'LAST UPLOAD',
    cell: ({ tiering: { lastUploadTime: time } }) => time && timestampDate(time).toISOString().replace(/\.\d+/, ''),
  },
];

/** A table of the partitions, and below it one paragraph for each reason why records stay on a disk, obstacles first. */
export function tieringText(partitions: readonly TieredPartition[]): string {
  if (partitions.length === 0) return '';
  const groups = new Map<string, TieredPartition[]>();
  const blockedFirst = partitions.toSorted(
    (left, right) => Number(right.tiering.blocked) - Number(left.tiering.blocked),
  );
  for (const each of blockedFirst) {
    const key = `${each.topic} ${each.tiering.explanation}`;
    const group = groups.get(key) ?? [];
    groups.set(key, group);
    group.push(each);
  }
  return `\n${[tableText(partitions, COLUMNS), ...[...groups.values()].map(paragraph)].join('\n')}`;
}

function paragraph(group: readonly TieredPartition[]): string {
  const { topic, tiering } = group[0] ?? {};
  const shown = group.slice(0, NAMED_MAX).map(({ partition }) => partition);
  const more = group.length > NAMED_MAX ? ` and ${group.length - NAMED_MAX} more` : '';
  const errors = (label: string, field: 'uploadErrorMessage' | 'readErrorMessage', limit: number): readonly string[] =>
    group
      .filter((each) => each.tiering[field] !== '')
      .slice(0, limit)
      .map((each) => `  ${label} of ${each.topic}-${each.partition}: ${each.tiering[field]}`);
  const lines = [
    `${topic}, ${group.length === 1 ? 'partition' : 'partitions'} ${shown.join(', ')}${more}: ${tiering?.explanation}`,
    ...(tiering?.action ? [`  ${tiering.action}`] : []),
    // The uploads of a group fail for the same reason, but each failed read names another object.
    ...errors('Last error', 'uploadErrorMessage', 1),
    ...errors('Last failed read', 'readErrorMessage', NAMED_MAX),
  ];
  return lines.map((line) => `${printable(line)}\n`).join('');
}
