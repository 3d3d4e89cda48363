import { adminCommand, resourceId, type GatewayOptions, type MilenaCommand } from '@milena/cli-runtime';
import { asOfTime } from './as-of-time';
import type { CreateOptions } from './backup-commands';
import type { RestoreOptions, RestoreTopicOptions, VerifyOptions } from './restore';

const commands = () => import('./backup-commands.js');
const restores = () => import('./restore.js');

/** `milena backup` and `milena restore`. */
export function addBackup(program: MilenaCommand): void {
  const backup = program.command('backup').description('Check and make backups in the object store of tiered storage');
  adminCommand(backup, 'status', 'Show the recovery points, and what a restore would lose of each topic')
    .example('Check the backup', 'milena backup status')
    .action(async (options: GatewayOptions) => (await commands()).showBackup(options));
  adminCommand(backup, 'create', 'Make a recovery point now')
    .example('Back up before a planned shutdown', 'milena backup create --wait')
    .option('--wait', 'Return when the point is complete, and show its time', false)
    .action(async (options: CreateOptions) => (await commands()).createBackup(options));
  adminCommand(backup, 'verify', 'Check that the newest recovery point can be restored; exit with 4 if it cannot')
    .example('Check that every object exists and can be decrypted', 'milena backup verify')
    .example('Also check every record', 'milena backup verify --checksums')
    .option('--checksums', 'Also download the records of tiered topics, and check their checksums', false)
    .action(async (options: VerifyOptions) => (await restores()).verifyBackup(options));
  adminCommand(backup, 'purge', "Delete a deleted topic's records from the object store now; this cannot be undone")
    .example('Erase a deleted topic before the backup expires', 'milena backup purge customers')
    .argument('<topic>', 'Name of the deleted topic', resourceId('topics'))
    .action(async (name: string, options: GatewayOptions) => (await commands()).purgeDeletedTopic(name, options));
  const restore = adminCommand(
    program,
    'restore',
    "Restore the backup at the brokers' remote.log.restore.url into this new cluster",
  )
    .example('See how far each topic reaches', 'milena restore --dry-run')
    .example('Make a copy of another cluster', 'milena restore')
    .example('Make a copy as of an earlier recovery point', 'milena restore --as-of 2026-01-31T12:00:00Z')
    .example('Replace a lost cluster, and continue with its objects', 'milena restore --take-over')
    .option('--take-over', "Become the owner of the stopped source's objects instead of copying them", false)
    .action(async (options: RestoreOptions) => (await restores()).restoreCluster(options));
  addRestoreOptions(restore);
}

/** `milena topic restore`. */
export function addTopicRestore(topic: MilenaCommand): void {
  const restore = adminCommand(topic, 'restore', "Restore one topic from this cluster's backup")
    .example('Bring a deleted topic back', 'milena topic restore orders')
    .example(
      'Make a copy of a topic as it was earlier',
      'milena topic restore prices --as prices-old --as-of 2026-01-31T12:00:00Z',
    )
    .argument('<topic>', 'Name of the topic in the backup', resourceId('topics'))
    .option('--as <name>', 'Name of the restored topic (default: its own)', resourceId('topics'))
    .option('--topic-id <id>', 'Id of the topic, if the backup has several deleted topics with this name')
    .action(async (name: string, options: RestoreTopicOptions) => (await restores()).restoreTopic(name, options));
  addRestoreOptions(restore);
}

function addRestoreOptions(command: MilenaCommand): void {
  command
    .option('--as-of <time>', 'Restore exactly the newest recovery point up to this ISO 8601 time', asOfTime)
    .option('--dry-run', 'Change nothing, and report what would be restored', false)
    .option('--allow-data-loss', 'Restore what is intact, although objects are missing or corrupt', false)
    .option('--unlimited-retention', 'Set retention.ms and retention.bytes to -1 on tiered topics', false)
    .option('--partitions', 'Show one row per partition instead of one per topic', false);
}
