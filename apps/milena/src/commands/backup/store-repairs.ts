import { CommandFailure, dataText, printable, tableText, type GatewayOptions } from '@milena/cli-runtime';
import { messageJson, printMessage, withGateway } from '@milena/cli-runtime/gateway';
import {
  BackupService,
  RebuildManifestResponseSchema,
  ResumeRetentionResponseSchema,
  TakeOverStoreResponseSchema,
  type RebuildManifestResponse,
} from '@milena/proto/admin/backup';
import { TopicService } from '@milena/proto/admin/topic';
import { printWarnings } from '../print-warnings';

/** Longer than the gateway waits for a broker. */
const CALL = { timeoutMs: 1_800_000 };

export interface RepairOptions extends GatewayOptions {
  readonly dryRun: boolean;
}

/** `milena cluster take-over-store`. */
export async function takeOverStore(options: RepairOptions): Promise<void> {
  const { dryRun, output } = options;
  if (output === 'table') process.stderr.write('Checking that no other copy of the cluster is running\n');
  const response = await withGateway(options, (gateway) =>
    gateway.client(BackupService).takeOverStore({ validateOnly: dryRun }, CALL),
  );
  if (output !== 'table') return printMessage(output, TakeOverStoreResponseSchema, response);
  const lines = [
    `${dryRun ? 'Dry run, nothing was changed. Would take' : 'Took'} over ${printable(response.url)}.`,
    `Records that only the other copy has uploaded do not become part of this cluster.${dryRun ? ' To keep them, use `milena restore` instead.' : ''}`,
    'Next: `milena topic rebuild-manifest TOPIC` for each tiered topic, and then `milena cluster resume-retention`.',
  ];
  process.stdout.write(`${lines.join('\n')}\n`);
  if (response.retainedTopicNames.length > 0)
    printWarnings([
      `The objects of these deleted topics stay in the store: ${response.retainedTopicNames.join(', ')}.`,
    ]);
}

export interface ResumeRetentionOptions extends RepairOptions {
  readonly deleteExpired: boolean;
}

/** `milena cluster resume-retention`. */
export async function resumeRetention(options: ResumeRetentionOptions): Promise<void> {
  const { dryRun, deleteExpired, output } = options;
  const response = await withGateway(options, (gateway) =>
    gateway.client(BackupService).resumeRetention({ validateOnly: dryRun, deleteExpired }, CALL),
  );
  if (output !== 'table') return printMessage(output, ResumeRetentionResponseSchema, response);
  if (!response.wasPaused) return void process.stdout.write('Retention is not paused.\n');
  const table = tableText(response.expired, [
    { heading: 'TOPIC', cell: ({ topic }) => topic.slice('topics/'.length) },
    { heading: 'EXPIRED OFFSETS', cell: ({ offsetCount }) => String(offsetCount) },
  ]);
  process.stdout.write(response.expired.length > 0 ? `${table}\n` : 'No tiered topic has expired records.\n');
  process.stdout.write(dryRun ? 'Dry run: retention is still paused.\n' : 'Retention is resumed.\n');
}

export interface RebuildManifestOptions extends RepairOptions {
  readonly partition?: number;
}

/** `milena topic rebuild-manifest`. A partition that fails does not stop the others. */
export async function rebuildManifest(topic: string, options: RebuildManifestOptions): Promise<void> {
  const { dryRun, output } = options;
  const name = `topics/${topic}`;
  const rows: { readonly partition: number; readonly log: RebuildManifestResponse }[] = [];
  const failures: CommandFailure[] = [];
  const count =
    options.partition === undefined
      ? await withGateway(
          options,
          async (gateway) => (await gateway.client(TopicService).getTopic({ name })).topic?.partitionCount ?? 0,
        )
      : 1;
  for (const partition of Array.from({ length: count }, (_, index) => options.partition ?? index)) {
    const request = { name: `${name}/partitions/${partition}`, validateOnly: dryRun };
    try {
      rows.push({
        partition,
        log: await withGateway(options, (gateway) => gateway.client(BackupService).rebuildManifest(request, CALL)),
      });
    } catch (error) {
      if (!(error instanceof CommandFailure)) throw error;
      failures.push(new CommandFailure(error.exitCode, `partition ${partition}: ${error.message}`));
    }
  }
  if (output !== 'table') {
    const data = rows.map(({ partition, log }) => ({ partition, ...messageJson(RebuildManifestResponseSchema, log) }));
    process.stdout.write(await dataText(output, data));
  } else if (rows.length > 0) {
    process.stdout.write(
      tableText(rows, [
        { heading: 'PARTITION', cell: ({ partition }) => partition },
        { heading: 'MANIFEST', cell: ({ log }) => (log.needed ? (dryRun ? 'would be rebuilt' : 'rebuilt') : 'intact') },
        {
          heading: 'REMOTE OFFSETS',
          cell: ({ log: { startOffset = 0n, endOffset = 0n } }) =>
            endOffset > startOffset ? `${startOffset}-${endOffset - 1n}` : '-',
        },
        { heading: 'SEGMENTS', cell: ({ log }) => log.segmentCount },
      ]),
    );
  }
  if (failures[0] !== undefined)
    throw new CommandFailure(failures[0].exitCode, failures.map(({ message }) => message).join('\n'));
}
