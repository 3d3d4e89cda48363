import { addControllerOptions, outputOption, timeoutOption, type MilenaCommand } from '@milena/cli-runtime';
import { Option } from 'commander';
import type { CheckOptions } from './check';
import type { EndOptions } from './end-migration';
import type { ForcedRollbackOptions } from './forced-rollback';
import { FORWARD_PHASES } from './phases';
import type { StatusOptions } from './status';

/** Adds the `milena migrate` commands that move a running cluster from ZooKeeper mode to KRaft. */
export function addKraftCommands(migrate: MilenaCommand): void {
  const command = (name: string, description: string) =>
    addControllerOptions(migrate.command(name).description(description)).addOption(outputOption());
  addZookeeperOptions(
    command('check', 'List what would block a migration from ZooKeeper to KRaft; exit with 1 if there is a blocker')
      .example('Check a cluster before its quorum exists', 'milena migrate check --zookeeper zk-1:2181/kafka')
      .example('Check it from the active controller', 'milena migrate check --bootstrap-controller controller-1:9093'),
    'Check this ZooKeeper directly, before the quorum exists',
  )
    .addOption(timeoutOption('Timeout of the call to the controllers', 120_000))
    .action(async (options: CheckOptions) => (await import('./check.js')).check(options));
  command('status', 'Show the phase of the migration to KRaft, the nodes that hold it up, and the next step')
    .example('Show the phase and the next step', 'milena migrate status --bootstrap-controller controller-1:9093')
    .example(
      'Wait until the metadata is copied',
      'milena migrate status --bootstrap-controller controller-1:9093 --wait HYBRID',
    )
    .addOption(
      new Option('--wait <phase>', 'Wait for this phase or a later one').choices([...FORWARD_PHASES, 'ROLLED_BACK']),
    )
    .addOption(timeoutOption('Timeout (default: 10s, or 5min with --wait)'))
    .action(async (options: StatusOptions) => (await import('./status.js')).status(options));
  addZookeeperOptions(
    command('rollback', 'End the migration to KRaft, and let the brokers elect a controller in ZooKeeper again')
      .example('Give the cluster back to ZooKeeper', 'milena migrate rollback --bootstrap-controller controller-1:9093')
      .example('Roll back after the loss of the quorum', 'milena migrate rollback --zookeeper zk-1:2181/kafka --force'),
    'Roll back without the quorum, by deleting /controller and /migration in this ZooKeeper',
  )
    .option('--force', 'With --zookeeper: delete the znodes, which may lose metadata and records')
    .addOption(dryRunOption().conflicts('force'))
    .addOption(timeoutOption('Timeout of the wait until ZooKeeper has every change', 120_000))
    .action(async (options: EndOptions & ForcedRollbackOptions) => {
      if (options.zookeeper === undefined && options.force === undefined)
        await (await import('./end-migration.js')).rollBack(options);
      else await (await import('./forced-rollback.js')).rollBackByForce(options);
    });
  command('finalize', 'End the migration to KRaft for good: the controllers stop writing to ZooKeeper')
    .example('End the migration for good', 'milena migrate finalize --bootstrap-controller controller-1:9093')
    .addOption(dryRunOption())
    .addOption(timeoutOption('Timeout of the call to the controllers', 30_000))
    .action(async (options: EndOptions) => (await import('./end-migration.js')).finalize(options));
}

function addZookeeperOptions(command: MilenaCommand, purpose: string): MilenaCommand {
  const zookeeper = new Option('--zookeeper <connect>', `${purpose}, as host:port,host:port/chroot`);
  return command
    .addOption(zookeeper.conflicts(['bootstrapController', 'commandConfig', 'profile']))
    .option('--zookeeper-config <file>', "With --zookeeper: file with the zookeeper.* keys, such as a broker's");
}

function dryRunOption(): Option {
  return new Option('--dry-run', 'Check that the command would be accepted, and change nothing');
}
