import { adminCommand, type GatewayOptions, type MilenaCommand } from '@milena/cli-runtime';

const commands = () => import('./backup-commands.js');

/** `milena backup` and `milena restore`. */
export function addBackup(program: MilenaCommand): void {
  const backup = program.command('backup').description('Check and make backups in the object store of tiered storage');
  adminCommand(backup, 'status', 'Show how recent the backup of the metadata, group offsets and schemas is')
    .example('Check the backup', 'milena backup status')
    .action(async (options: GatewayOptions) => (await commands()).showBackup(options));
  adminCommand(backup, 'create', 'Upload the metadata, group offsets and schemas now')
    .example('Back up before a planned shutdown', 'milena backup create')
    .action(async (options: GatewayOptions) => (await commands()).createBackup(options));
  adminCommand(program, 'restore', "Restore the backup at the brokers' remote.log.restore.url into this new cluster")
    .example('See how far each topic reaches', 'milena restore --dry-run')
    .example('Make a copy of another cluster', 'milena restore')
    .example('Replace a lost cluster, and continue with its objects', 'milena restore --take-over')
    .option('--dry-run', 'Change nothing, and report what would be restored')
    .option('--take-over', "Become the owner of the stopped source's objects instead of copying them")
    .option('--allow-data-loss', 'Restore what is intact, although objects are missing or corrupt')
    .option('--unlimited-retention', 'Set retention.ms and retention.bytes to -1 on tiered topics')
    .option('--partitions', 'Show one row per partition instead of one per topic')
    .action(async (options) => (await import('./restore.js')).restore(options));
}
