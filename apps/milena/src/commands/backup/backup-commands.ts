import { idIn, printable, printObject, tableText, type Column, type GatewayOptions } from '@milena/cli-runtime';
import { messageJson, printMessage, withGateway } from '@milena/cli-runtime/gateway';
import {
  BackupSchema,
  BackupService,
  PurgeDeletedTopicResponseSchema,
  type Backup,
  type DeletedTopicBackup,
  type TopicBackup,
} from '@milena/proto/admin/backup';
import { printWarnings } from '../print-warnings';
import { timeCell } from '../time-cell';

/** Longer than the gateway waits for the brokers. */
const CALL = { timeoutMs: 330_000 };

const TOPIC_COLUMNS: readonly Column<TopicBackup>[] = [
  { heading: 'TOPIC', cell: ({ topic }) => idIn('topics', topic) },
  { heading: 'WOULD LOSE OFFSETS', cell: ({ lostOffsetCount }) => String(lostOffsetCount ?? 'unknown') },
  {
    heading: 'PROTECTION',
    cell: ({ tiered, unprotectedReason }) =>
      unprotectedReason === '' ? (tiered ? 'tiered' : 'compacted') : `NONE: ${unprotectedReason}`,
  },
];

const DELETED_COLUMNS: readonly Column<DeletedTopicBackup>[] = [
  { heading: 'DELETED TOPIC', cell: ({ topic }) => idIn('topics', topic) },
  { heading: 'TOPIC ID', cell: ({ topicId }) => topicId },
  { heading: 'LAST RECOVERY POINT', cell: ({ lastPointTime }) => timeCell(lastPointTime) },
];

/** `milena backup status`. */
export async function showBackup(options: GatewayOptions): Promise<void> {
  const { backup } = await withGateway(options, (gateway) =>
    gateway.client(BackupService).getBackup({ includeTopics: true }),
  );
  if (backup === undefined) return;
  await printBackup(backup, options);
  const { time, interval, overdue, topics, hiddenTopicCount } = backup;
  const unprotected = topics.filter(({ unprotectedReason }) => unprotectedReason !== '').length;
  const warnings: readonly (readonly [applies: boolean, warning: string])[] = [
    [interval === undefined, 'Brokers make no recovery points (remote.log.backup.interval.ms).'],
    [
      time === undefined,
      'There is no recovery point, so a restore would bring back no offsets and no compacted topics.',
    ],
    [overdue, 'The newest recovery point is overdue.'],
    [unprotected > 0, `${unprotected} topic(s) are not protected: a restore would not bring all their records back.`],
    [hiddenTopicCount > 0, `${hiddenTopicCount} topic(s) are not shown, because you may not describe them.`],
  ];
  printWarnings(warnings.flatMap(([applies, warning]) => (applies ? [warning] : [])));
}

export interface CreateOptions extends GatewayOptions {
  readonly wait: boolean;
}

/** `milena backup create`. */
export async function createBackup(options: CreateOptions): Promise<void> {
  const { wait, output } = options;
  const { backup } = await withGateway(options, (gateway) =>
    gateway.client(BackupService).createBackup({ wait }, CALL),
  );
  if (backup !== undefined) await printBackup(backup, options);
  if (!wait && output === 'table')
    process.stdout.write(
      '\nA recovery point was requested, and `time` may still be that of the last one. See --wait.\n',
    );
}

async function printBackup(backup: Backup, { output }: GatewayOptions): Promise<void> {
  const { url, time, oldestTime, encrypted, topics, deletedTopics, problems } = backup;
  if (output === 'table') {
    // Unlike JSON, `timeCell` always has milliseconds, so that `--as-of` selects exactly that point.
    const times = { time: timeCell(time), ...(oldestTime && { oldestTime: timeCell(oldestTime) }) };
    await printObject(output, { url, ...times, interval: messageJson(BackupSchema, backup)['interval'], encrypted });
    if (topics.length > 0) process.stdout.write(`\n${tableText(topics, TOPIC_COLUMNS)}`);
    if (deletedTopics.length > 0) process.stdout.write(`\n${tableText(deletedTopics, DELETED_COLUMNS)}`);
  } else await printMessage(output, BackupSchema, backup);
  const keyless = 'Without remote.log.backup.encryption.key, the backup has no SCRAM users and no sensitive configs.';
  printWarnings([...problems, ...(encrypted ? [] : [keyless])]);
}

/** `milena backup purge`. */
export async function purgeDeletedTopic(topic: string, options: GatewayOptions): Promise<void> {
  const purged = await withGateway(options, (gateway) =>
    gateway.client(BackupService).purgeDeletedTopic({ name: `topics/${topic}` }, CALL),
  );
  if (options.output !== 'table') return printMessage(options.output, PurgeDeletedTopicResponseSchema, purged);
  const lines = [
    `Deleted ${purged.objectCount} object(s) of ${purged.topicCount} deleted topic(s) named ${printable(topic)}.`,
    'The name, the configs and the group offsets stay in the recovery points until those expire.',
  ];
  process.stdout.write(`${lines.join('\n')}\n`);
}
