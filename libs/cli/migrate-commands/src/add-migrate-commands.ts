import { clusterCommand, outputOption, repeated, type MilenaCommand } from '@milena/cli-runtime';
import { Option } from 'commander';
import { addKraftCommands } from './kraft/kraft-definitions';
import type { MigrateOffsetsOptions } from './offsets/migrate-offsets';
import type { MigrateZnodesOptions } from './znodes/migrate-znodes';

const CONNECT = 'as host:port,host:port/chroot';
const PROPERTIES = 'Properties file with the zookeeper.* keys for TLS, digest credentials and timeouts';

/** Adds `milena migrate` and its subcommands. */
export function addMigrateCommands(program: MilenaCommand): void {
  const migrate = program.command('migrate').description('Migrate from ZooKeeper to KRaft, or copy znodes and offsets');
  addKraftCommands(migrate);
  clusterCommand(migrate, 'offsets', 'Commit the consumer offsets that are stored in ZooKeeper under /consumers')
    .example('Show the offsets that would be committed', 'milena migrate offsets --zookeeper zk-1:2181/kafka --dry-run')
    .example('Commit the offsets of one group', 'milena migrate offsets billing --zookeeper zk-1:2181/kafka')
    .argument('[groups...]', 'Consumer groups (default: all groups in /consumers)')
    .requiredOption('--zookeeper <connect>', `ZooKeeper or shim that has the offsets, ${CONNECT}`)
    .option('--zookeeper-config <file>', PROPERTIES)
    .option('--dry-run', 'Show what would be committed, and change nothing')
    .action(async (groups: string[], options: MigrateOffsetsOptions) => {
      const { migrateOffsets } = await import('./offsets/migrate-offsets.js');
      await migrateOffsets(groups, options);
    });
  migrate
    .command('znodes')
    .description('Copy the persistent znodes of a ZooKeeper ensemble into a shim, and verify the copy')
    .example('Copy all znodes', 'milena migrate znodes --from zk-1:2181 --to shim-1:2281 --to-config admin.properties')
    .example(
      'Compare one subtree with its copy',
      'milena migrate znodes --from zk-1:2181/app --to shim-1:2281/app --to-config admin.properties --verify',
    )
    .requiredOption('--from <connect>', `ZooKeeper to read, ${CONNECT}`)
    .option('--from-config <file>', `${PROPERTIES} of the source`)
    .requiredOption('--to <connect>', `Shim to write to, ${CONNECT}`)
    .requiredOption('--to-config <file>', `${PROPERTIES} of the shim, with the certificate of a super user`)
    .option('--exclude <path>', 'Skip a subtree, by its full path at the source (repeatable)', repeated, [])
    .option('--overwrite', 'Replace the data and ACL of znodes that differ in the shim')
    .option('--dry-run', 'Show what would be copied, and change nothing')
    .addOption(new Option('--verify', 'Only compare the shim with the source').conflicts(['dryRun', 'overwrite']))
    .addOption(outputOption())
    .action(async (options: MigrateZnodesOptions) => {
      const { migrateZnodes } = await import('./znodes/migrate-znodes.js');
      await migrateZnodes(options);
    });
}
