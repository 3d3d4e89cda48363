import { outputOption, repeated, type ProgramContext } from '@milena/cli-runtime';
import { Option, type Command } from 'commander';
import type { ServerOptions } from './server';

/** Adds `milena server` and `milena storage`, which work from a node's configuration file. */
export function addServer(program: Command, { environment }: ProgramContext): void {
  program
    .command('server')
    .description('Run a node with the roles in its configuration')
    .option('--config <file>', 'Path of server.properties (default: only KAFKA_* variables)')
    .option('--set <key=value>', 'Override a config key of the file and the environment; repeatable', repeated, [])
    .option('--pretty', 'Write human-readable logs even if stderr is not a terminal', false)
    .action(async (options: ServerOptions) => {
      // SIGHUP must not stop a node, even before runService has installed its handler.
      process.on('SIGHUP', () => undefined);
      (await import('./server.js')).runServer(options, environment);
    });
  const storage = program.command('storage').description('Format and inspect log directories');
  storage
    .command('format')
    .description('Format the log directories of a node before its first start')
    .option('--config <file>', 'Path of server.properties (default: only KAFKA_* variables)')
    .requiredOption('--cluster-id <id>', 'Cluster id: any text, such as the output of storage random-uuid')
    .option('--set <key=value>', 'Override a config key of the file and the environment; repeatable', repeated, [])
    .addOption(
      new Option('--standalone', 'Make this controller the only voter of a new quorum').conflicts('initialControllers'),
    )
    .option('--initial-controllers <voters>', 'Voters of a new quorum, as id@host:port:directoryId,...')
    .option('--no-initial-controllers', 'Format a controller that will join an existing quorum')
    .option('--feature <name=level>', 'Initial feature level of a new cluster; repeatable', repeated, [])
    .option(
      '--add-scram <credential>',
      'Initial SCRAM user, such as SCRAM-SHA-512=[name=admin,password=...]; repeatable',
      repeated,
      [],
    )
    .option('--release-version <version>', 'Use the feature levels of this Kafka release, such as 4.1')
    .option('--ignore-formatted', 'Skip directories that are already formatted')
    .addOption(outputOption())
    .action(async (options) => (await import('../storage/storage.js')).formatStorageCommand(options, environment));
  storage
    .command('info')
    .description("Show the cluster id, node id and directory ids of a node's log directories")
    .option('--config <file>', 'Path of server.properties (default: only KAFKA_* variables)')
    .addOption(outputOption())
    .action(async (options) => (await import('../storage/storage-info.js')).storageInfo(options, environment));
  storage
    .command('random-uuid')
    .description('Generate a random cluster id or directory id')
    .action(async () => (await import('../storage/storage.js')).printRandomUuid());
}
