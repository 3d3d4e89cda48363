import { timestampMs, type Timestamp } from '@bufbuild/protobuf/wkt';
import { CommandFailure, dataText, printable, tableText, type Column, type GatewayOptions } from '@milena/cli-runtime';
import { messageJson, withGateway } from '@milena/cli-runtime/gateway';
import {
  BackupService,
  RestoredTopicSchema,
  RestoreSummarySchema,
  RestoreWarningSchema,
  type RestoredPartition,
  type RestoredTopic,
  type RestoreProgress,
  type RestoreSummary,
  type RestoreWarning,
} from '@milena/proto/admin/backup';
import { printWarnings } from '../print-warnings';
import { sizeCell } from '../size-cell';
import { timeCell } from '../time-cell';

export interface RestoreOptions extends GatewayOptions {
  readonly dryRun?: boolean;
  readonly takeOver?: boolean;
  readonly allowDataLoss?: boolean;
  readonly unlimitedRetention?: boolean;
  readonly partitions?: boolean;
}

/** The exit code of a dry run that has found missing or corrupt objects, as that of `milena topic verify`. */
const DATA_LOSS_EXIT_CODE = 4;

/** `milena restore`. It prints the progress to stderr, and the warnings last, where they are seen. */
export async function restore(options: RestoreOptions): Promise<void> {
  const { dryRun = false, takeOver = false, allowDataLoss = false, unlimitedRetention = false, output } = options;
  const request = { validateOnly: dryRun, takeOver, allowDataLoss, unlimitedRetention };
  const topics: RestoredTopic[] = [];
  const warnings: RestoreWarning[] = [];
  let hasBegun = false;
  try {
    await withGateway(options, async (gateway) => {
      for await (const { report } of gateway.client(BackupService).restoreCluster(request)) {
        if (report.case === 'progress' && output === 'table') process.stderr.write(progressText(report.value));
        hasBegun ||= !dryRun;
        if (report.case === 'restoredTopic') topics.push(report.value);
        if (report.case === 'warning') warnings.push(report.value);
        if (report.case === 'summary') await printResult({ summary: report.value, topics, warnings }, options);
      }
    });
  } catch (error) {
    if (!hasBegun || !(error instanceof CommandFailure)) throw error;
    const advice = 'The restore is not complete. When the cause is fixed, run the same command again to resume it.';
    throw new CommandFailure(error.exitCode, `${error.message}\n${advice}`, { cause: error });
  } finally {
    printWarnings(warnings.map(({ message, dataLoss }) => (dataLoss ? `DATA LOSS: ${message}` : message)));
  }
  if (dryRun && warnings.some(({ dataLoss }) => dataLoss)) process.exitCode = DATA_LOSS_EXIT_CODE;
}

function progressText({ step, doneCount, totalCount }: RestoreProgress): string {
  return `${printable(step)}${totalCount > 0 ? `: ${doneCount} of ${totalCount}` : ''}\n`;
}

interface RestoreResult {
  readonly summary: RestoreSummary;
  readonly topics: readonly RestoredTopic[];
  readonly warnings: readonly RestoreWarning[];
}

async function printResult({ summary, topics, warnings }: RestoreResult, options: RestoreOptions): Promise<void> {
  if (options.output !== 'table') {
    const data = {
      ...messageJson(RestoreSummarySchema, summary),
      topics: topics.map((topic) => messageJson(RestoredTopicSchema, topic)),
      warnings: warnings.map((warning) => messageJson(RestoreWarningSchema, warning)),
    };
    process.stdout.write(await dataText(options.output, data));
    return;
  }
  process.stdout.write(options.partitions === true ? partitionTable(topics) : topicTable(topics));
  const { sourceUrl, topicCount, groupCount, clampedCount, userCount, aclCount, quotaCount } = summary;
  const lines = [
    '',
    `${options.dryRun === true ? 'Dry run, nothing was changed. Would restore' : 'Restored'} the backup from ${printable(sourceUrl)}.`,
    ...uploadLines(summary),
    `Topics: ${topicCount}. Groups: ${groupCount} (offsets moved into the restored records: ${clampedCount}).`,
    `New in this cluster: ${summary.schemaRecordCount} schema records, ${userCount} users, ${aclCount} ACLs, ${quotaCount} quotas.`,
    ...(options.dryRun === true
      ? []
      : ['Retention is paused. When you have checked the topics, run `milena cluster resume-retention`.']),
  ];
  process.stdout.write(`${lines.join('\n')}\n`);
}

function uploadLines({ backupTime, oldestOffsetsTime, newestOffsetsTime, schemasTime }: RestoreSummary): string[] {
  const offsetsTimes = [...new Set([oldestOffsetsTime, newestOffsetsTime].map((time) => timeCell(time)))].join(' to ');
  const note = '(uploaded only after a change)';
  return [
    `Metadata as of ${timeCell(backupTime)}.`,
    ...(oldestOffsetsTime === undefined ? [] : [`Group offsets as of ${offsetsTimes} ${note}.`]),
    ...(schemasTime === undefined ? [] : [`Schemas as of ${timeCell(schemasTime)} ${note}.`]),
  ];
}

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
  { heading: 'LAST RECORD', cell: (row) => (row.topic.tiered ? timeCell(lastRecordTime(row)) : 'EMPTY: not tiered') },
];

function lastRecordTime({ partitions }: Row): Timestamp | undefined {
  const times = partitions.flatMap((partition) => partition.lastRecordTime ?? []);
  return times.sort((left, right) => timestampMs(left) - timestampMs(right)).at(-1);
}

function topicTable(topics: readonly RestoredTopic[]): string {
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

function partitionTable(topics: readonly RestoredTopic[]): string {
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
