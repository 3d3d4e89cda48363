import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import type { Client } from '@connectrpc/connect';
import { CommandFailure, dataText, printable, type GatewayOptions } from '@milena/cli-runtime';
import { isOutcomeUnknown, kafkaErrorOf, messageJson, withGateway } from '@milena/cli-runtime/gateway';
import {
  BackupService,
  RestoredTopicSchema,
  RestoreSummarySchema,
  RestoreWarningSchema,
  type RestoreClusterResponse,
  type RestoredTopic,
  type RestoreProgress,
  type RestoreSummary,
  type RestoreWarning,
} from '@milena/proto/admin/backup';
import { printWarnings } from '../print-warnings';
import { timeCell } from '../time-cell';
import { partitionTable, topicTable } from './restore-tables';

interface ReportOptions extends GatewayOptions {
  readonly dryRun: boolean;
  readonly partitions: boolean;
}

interface CommonOptions extends ReportOptions {
  /** In milliseconds since the Unix epoch. */
  readonly asOf?: number;
  readonly allowDataLoss: boolean;
  readonly unlimitedRetention: boolean;
}

export interface RestoreOptions extends CommonOptions {
  readonly takeOver: boolean;
}

export interface RestoreTopicOptions extends CommonOptions {
  readonly as?: string;
  readonly topicId?: string;
}

export interface VerifyOptions extends GatewayOptions {
  readonly checksums: boolean;
}

/** The exit code of a dry run that has found missing or corrupt objects, as that of `milena topic verify`. */
const DATA_LOSS_EXIT_CODE = 4;

/** `milena restore`. */
export function restoreCluster(options: RestoreOptions): Promise<void> {
  return printReport(options, {
    start: (client) => client.restoreCluster({ ...commonFields(options), takeOver: options.takeOver }),
    summaryLines: (summary) => [
      `${outcomeText(options)} the backup from ${printable(summary.sourceUrl)}.`,
      pointLine(summary),
      `Metadata as of ${timeCell(summary.backupTime)}.`,
      ...(summary.schemasTime
        ? [`Schemas as of ${timeCell(summary.schemasTime)} (uploaded only after a change).`]
        : []),
      `Topics: ${summary.topicCount}. ${groupsText(summary)}`,
      `New in this cluster: ${summary.schemaRecordCount} schema records, ${summary.userCount} users, ${summary.aclCount} ACLs, ${summary.quotaCount} quotas.`,
      ...(options.dryRun
        ? []
        : ['Retention is paused. When you have checked the topics, run `milena cluster resume-retention`.']),
    ],
    advice: 'The restore is not complete. When the cause is fixed, run the same command again to resume it.',
  });
}

/** `milena topic restore`. */
export function restoreTopic(topic: string, options: RestoreTopicOptions): Promise<void> {
  const { as, topicId = '' } = options;
  const names = { name: `topics/${topic}`, topicId, newName: as === undefined ? '' : `topics/${as}` };
  return printReport(options, {
    start: (client) => client.restoreTopic({ ...commonFields(options), ...names }),
    summaryLines: (summary) => [
      `${outcomeText(options)} topic ${printable(topic)}${as === undefined ? '' : ` as ${printable(as)}`}.`,
      pointLine(summary),
      groupsText(summary),
    ],
    advice: `Run the same command again when the cause is fixed. If this restore has created topic ${printable(as ?? topic)} and has failed, that topic is incomplete: delete it first.`,
  });
}

/** `milena backup verify`. */
export async function verifyBackup(options: VerifyOptions): Promise<void> {
  const { checksums } = options;
  const outcome = ({ dataLossCount }: RestoreSummary): string =>
    dataLossCount > 0
      ? `cannot be restored completely. Problems: ${dataLossCount}.`
      : `can be restored. ${checksums ? 'All checksums are right' : 'Tiered records were not read (see --checksums)'}.`;
  try {
    await printReport(
      { ...options, dryRun: true, partitions: false },
      {
        start: (client) => client.verifyBackup({ checksums }),
        summaryLines: (summary) => [
          `The backup at ${printable(summary.sourceUrl)} ${outcome(summary)}`,
          pointLine(summary),
          `Topics: ${summary.topicCount}.`,
        ],
      },
    );
  } catch (error) {
    if (!(error instanceof CommandFailure) || kafkaErrorOf(error.cause) !== 'CORRUPT_MESSAGE') throw error;
    process.stderr.write(`milena: ${printable(error.message)}\n`);
    process.exitCode = DATA_LOSS_EXIT_CODE;
  }
}

function commonFields({ dryRun, allowDataLoss, unlimitedRetention, asOf }: CommonOptions) {
  const time = asOf !== undefined && { asOfTime: timestampFromMs(asOf) };
  return { validateOnly: dryRun, allowDataLoss, unlimitedRetention, ...time };
}

const outcomeText = ({ dryRun }: ReportOptions): string =>
  dryRun ? 'Dry run, nothing was changed. Would restore' : 'Restored';

const pointLine = ({ recoveryPointTime }: RestoreSummary): string =>
  `Recovery point: ${recoveryPointTime === undefined ? 'none' : timeCell(recoveryPointTime)}`;

const groupsText = ({ groupCount, clampedCount }: RestoreSummary): string =>
  `Groups: ${groupCount} (offsets moved into the restored records: ${clampedCount}).`;

/** A restore or a verification. */
interface Run {
  readonly start: (client: Client<typeof BackupService>) => AsyncIterable<Pick<RestoreClusterResponse, 'report'>>;
  /** The text below the table of topics. */
  readonly summaryLines: (summary: RestoreSummary) => readonly string[];
  /** What to do after a failure of a run that may have begun, and is no dry run. */
  readonly advice?: string;
}

/** Prints the progress to stderr, and the warnings last, where they are seen. */
async function printReport(options: ReportOptions, { start, summaryLines, advice }: Run): Promise<void> {
  const { dryRun, output } = options;
  const topics: RestoredTopic[] = [];
  const warnings: RestoreWarning[] = [];
  const printResult = async (summary: RestoreSummary) => {
    if (output === 'table') {
      const table = options.partitions ? partitionTable(topics) : topicTable(topics);
      const lines = [...(topics.length === 0 ? [] : [table]), ...summaryLines(summary)];
      return void process.stdout.write(`${lines.join('\n')}\n`);
    }
    const data = {
      ...messageJson(RestoreSummarySchema, summary),
      topics: topics.map((topic) => messageJson(RestoredTopicSchema, topic)),
      warnings: warnings.map((warning) => messageJson(RestoreWarningSchema, warning)),
    };
    process.stdout.write(await dataText(output, data));
  };
  let hasBegun = false;
  try {
    await withGateway(options, async (gateway) => {
      for await (const { report } of start(gateway.client(BackupService))) {
        if (report.case === 'progress' && output === 'table') process.stderr.write(progressText(report.value));
        hasBegun = true;
        if (report.case === 'restoredTopic') topics.push(report.value);
        if (report.case === 'warning') warnings.push(report.value);
        if (report.case === 'summary') await printResult(report.value);
      }
    });
  } catch (error) {
    if (dryRun || advice === undefined || !(error instanceof CommandFailure)) throw error;
    if (!hasBegun && !isOutcomeUnknown(error.cause)) throw error;
    throw new CommandFailure(error.exitCode, `${error.message}\n${advice}`, { cause: error });
  } finally {
    printWarnings(warnings.map(({ message, dataLoss }) => (dataLoss ? `DATA LOSS: ${message}` : message)));
  }
  if (dryRun && warnings.some(({ dataLoss }) => dataLoss)) process.exitCode = DATA_LOSS_EXIT_CODE;
}

function progressText({ step, doneCount, totalCount }: RestoreProgress): string {
  return `${printable(step)}${totalCount > 0 ? `: ${doneCount} of ${totalCount}` : ''}\n`;
}
