import { timestampMs, type Timestamp } from '@bufbuild/protobuf/wkt';
import { tableText, type Column } from '@milena/cli-runtime';
import type { RestoredPartition, RestoredTopic } from '@milena/proto/admin/backup';
import { sizeCell } from '../size-cell';
import { timeCell } from '../time-cell';

/** A topic, or one of its partitions. */
interface Row {
  readonly topic: RestoredTopic;
  readonly partitions: readonly RestoredPartition[];
}

const sum = ({ partitions }: Row, valueOf: (partition: RestoredPartition) => bigint): bigint =>
  partitions.reduce((total, partition) => total + valueOf(partition), 0n);

const TOPIC: Column<Row> = { heading: 'TOPIC', cell: ({ topic }) => topic.name.slice('topics/'.length) };
const RECORDS: readonly Column<Row>[] = [
  { heading: 'SIZE', cell: (row) => sizeCell(sum(row, ({ sizeBytes }) => sizeBytes)) },
  { heading: 'EXPIRED', cell: (row) => sizeCell(sum(row, ({ expiredBytes }) => expiredBytes) || undefined) },
  { heading: 'LAST RECORD', cell: (row) => timeCell(lastRecordTime(row)) },
  {
    heading: 'RECORDS',
    cell: ({ topic }) => (topic.tiered ? 'tiered' : topic.compacted ? 'compacted' : 'EMPTY: not protected'),
  },
];

function lastRecordTime({ partitions }: Row): Timestamp | undefined {
  const times = partitions.flatMap((partition) => partition.lastRecordTime ?? []);
  return times.sort((left, right) => timestampMs(left) - timestampMs(right)).at(-1);
}

/** Renders what a restore brings back, with one row per topic. */
export function topicTable(topics: readonly RestoredTopic[]): string {
  return tableText(
    topics.map((topic) => ({ topic, partitions: topic.partitions })),
    [
      TOPIC,
      { heading: 'PARTITIONS', cell: ({ topic }) => topic.partitionCount },
      { heading: 'REPLICAS', cell: ({ topic }) => topic.replicationFactor },
      {
        heading: 'OFFSETS',
        cell: (row) => String(sum(row, ({ startOffset = 0n, endOffset = 0n }) => endOffset - startOffset)),
      },
      ...RECORDS,
    ],
  );
}

/** Renders what a restore brings back, with one row per partition. */
export function partitionTable(topics: readonly RestoredTopic[]): string {
  const rows = topics.flatMap((topic) => {
    const byIndex = new Map(topic.partitions.map((partition) => [partition.partitionIndex, [partition]]));
    return Array.from({ length: topic.partitionCount }, (_, index) => ({
      topic,
      index,
      partitions: byIndex.get(index) ?? [],
    }));
  });
  return tableText(rows, [
    TOPIC,
    { heading: 'PARTITION', cell: ({ index }) => index },
    { heading: 'START', cell: ({ partitions }) => String(partitions[0]?.startOffset ?? 0) },
    { heading: 'END', cell: ({ partitions }) => String(partitions[0]?.endOffset ?? 0) },
    ...RECORDS,
  ]);
}
