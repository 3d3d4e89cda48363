import { outputOption, repeated, type MilenaCommand, type ProgramContext } from '@milena/cli-runtime';
import { Option } from 'commander';

/** `milena storage`. */
export function addStorage(program: MilenaCommand, { environment }: ProgramContext): void {
  const storage = program.command('storage').description('Format and inspect log directories');
  storage
    .command('format')
    .description('Format the log directories of a node before its first start')
    .example(
      'Format the only controller of a new cluster',
      'milena storage format --config server.properties --cluster-id 5L6g3nShT-eMCtK--X86sw --standalone',
    )
    .example('Format a broker', 'milena storage format --config server.properties --cluster-id 5L6g3nShT-eMCtK--X86sw')
    .example(
      'Format a controller that will join a quorum',
      'milena storage format --config server.properties --cluster-id 5L6g3nShT-eMCtK--X86sw --no-initial-controllers',
    )
    .option('--config <file>', 'Path of server.properties (default: only KAFKA_* variables)')
    .requiredOption('--cluster-id <id>', 'Cluster id: any text, such as the output of storage random-uuid')
    .option('--set <key=value>', 'Override a config key of the file and the environment; repeatable', repeated, [])
    .addOption(
      new Option('--standalone', 'Make this controller the only voter of a new quorum').conflicts('initialControllers'),
    )
    .option('--initial-controllers <voters>', 'Voters of a new quorum, as id@host:port:directoryId,...')
    .option('--no-initial-controllers', 'Format a controller that will join an existing quorum')
    .option(
      '--verify-new-quorum',
      'Vote only after all initial controllers have confirmed that the quorum is new, or after catching up with its leader',
    )
    .option('--feature <name=level>', 'Initial feature level of a new cluster; repeatable', repeated, [])
    .option(
      '--add-scram <credential>',
      'Initial SCRAM user, such as SCRAM-SHA-512=[name=admin,password=...]; repeatable',
      repeated,
      [],
    )
    .option('--release-version <version>', 'Use the feature levels of this Kafka release, such as 4.4-IV0')
    .option('--ignore-formatted', 'Skip directories that are already formatted')
    .addOption(outputOption())
    .action(async (options) => (await import('./storage.js')).formatStorageCommand(options, environment));
  storage
    .command('info')
    .description("Show the cluster id, node id and directory ids of a node's log directories")
    .example('Show the ids of a formatted node', 'milena storage info --config server.properties')
    .option('--config <file>', 'Path of server.properties (default: only KAFKA_* variables)')
    .addOption(outputOption())
    .action(async (options) => (await import('./storage-info.js')).storageInfo(options, environment));
  storage
    .command('random-uuid')
    .description('Generate a random cluster id or directory id')
    .example('Generate a cluster id', 'milena storage random-uuid')
    .action(async () => (await import('./storage.js')).printRandomUuid());
}
