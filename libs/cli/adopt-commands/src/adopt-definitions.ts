import { repeated, type MilenaCommand, type ProgramContext } from '@milena/cli-runtime';
import type { AdoptOptions } from './adopt-options';

/** Adds `milena adopt`, which works on the log directories of a stopped Apache Kafka cluster. */
export function addAdopt(program: MilenaCommand, { environment }: ProgramContext): void {
  program
    .command('adopt')
    .description('Turn a stopped Apache Kafka cluster into a Milena cluster in place; a dry run unless --execute')
    .example('Plan the adoption of a stopped Kafka node', 'milena adopt --plan adoption --config server.properties')
    .example('Adopt the nodes of this machine', 'milena adopt --plan adoption --execute')
    .example(
      'Check what an undo would give back to Kafka',
      'milena adopt --undo --plan adoption --config server.properties',
    )
    .requiredOption('--plan <directory>', 'Plan directory: written with --config, read without it')
    .option('--config <file>', "Kafka's server.properties; repeat it for every broker and controller", repeated, [])
    .option('--controllers <voters>', 'From ZooKeeper: the brokers that also become controllers, as id@host:port,...')
    .option(
      '--controller-dir <directory>',
      'From KRaft: a copy of the metadata.log.dir of a controller on another machine; repeatable',
      repeated,
      [],
    )
    .option('--set <key=value>', 'Set a key in every new configuration file; repeatable', repeated, [])
    .option('--undo', 'Give the log directories of a stopped, adopted cluster back to Kafka', false)
    .option('--execute', 'Change the nodes whose log directories are on this machine', false)
    .action(async (options: AdoptOptions) => (await import('./adopt.js')).adopt(options, environment));
}
