import {
  adminCommand,
  clusterCommand,
  type GatewayOptions,
  type MilenaCommand,
  nodeId,
  resourceIds,
  timeoutOption,
} from '@milena/cli-runtime';
import type { ClusterOptions } from '@milena/cli-runtime/kafka';
import { Option } from 'commander';
import { addLimitOptions } from '../balancing/limit-options';
import { addListOptions, type ListOptions } from '../list-options';
import type { MachineOption } from './broker-selection';
import type { DecommissionOptions } from './decommission';
import type { MaintenanceOptions } from './maintenance';
import type { RestartCheckOptions } from './restart-check';
import type { DeleteStraysOptions } from './stray-commands';
import type { UnregisterOptions } from './unregister-broker';

const ALL_OF_MACHINE = 'Select all brokers of this machine (broker.machine.id) instead of broker ids';

const nodeIds = (text: string, before: readonly number[] | undefined): number[] => [...(before ?? []), nodeId(text)];

/** `milena broker`. */
export function addBroker(program: MilenaCommand): void {
  const broker = program.command('broker').description('List and describe brokers, and check whether a node may stop');
  const commands = () => import('./broker-commands.js');
  clusterCommand(broker, 'list', 'List brokers with their state, replica counts and disk state')
    .example('List all brokers, including fenced ones', 'milena broker list')
    .option('--machine <id>', 'List only the live brokers of this machine (broker.machine.id)')
    .action(async (options: ClusterOptions & MachineOption) => (await commands()).listBrokers(options));
  clusterCommand(broker, 'describe', 'Show the details of brokers')
    .example('Show broker 1, including its free disk space', 'milena broker describe 1')
    .argument('<broker...>', 'Broker ids', resourceIds('brokers'))
    .action(async (ids: string[], options: ClusterOptions) => (await commands()).describeBrokers(ids, options));
  adminCommand(
    broker,
    'restart-check',
    'Check whether brokers, controllers or a machine may stop now; exit code 0 if they may',
  )
    .example('List the partitions that depend on broker 1', 'milena broker restart-check 1')
    .example(
      'Wait up to ten minutes until controller 101 may stop',
      'milena broker restart-check 101 --wait --timeout 10min',
    )
    .example('Check a machine before a reboot', 'milena broker restart-check --machine host-2')
    .argument('[node...]', 'Node ids that would stop together; a broker includes the others of its supervisor', nodeIds)
    .option('--machine <id>', 'Check all brokers of this machine (broker.machine.id), and the controllers on its host')
    .option('--wait', 'Repeat the check until the nodes may stop')
    .addOption(timeoutOption('How long --wait repeats the check', 300_000))
    .option('--strict', 'Also fail if a partition or the quorum can never spare the nodes')
    .action(async (ids: number[], options: RestartCheckOptions) =>
      (await import('./restart-check.js')).checkRestart(ids, options),
    );
  addUsage(broker);
  addDecommission(broker);
  addMaintenance(broker);
  addRegistration(broker);
  addStrays(broker);
}

function addUsage(broker: MilenaCommand): void {
  const commands = () => import('./broker-usage.js');
  const logDirs = adminCommand(broker, 'log-dirs', 'List log directories with their state and free space')
    .example('Show the fullest disks first', 'milena broker log-dirs --order-by free_bytes')
    .argument('[broker]', 'Broker id (default: all brokers)', nodeId);
  addListOptions(
    logDirs,
    'broker_id, path, offline, stalled, cordoned, total_bytes, free_bytes, size_bytes, replica_count',
  ).action(async (id: number | undefined, options: ListOptions) => (await commands()).listLogDirectories(id, options));
  adminCommand(
    broker,
    'throughput',
    'Show the bytes and records per second that clients produce to and consume from each broker',
  )
    .example('Show the rates of the last 5 seconds', 'milena broker throughput')
    .action(async (options: GatewayOptions) => (await commands()).showThroughput(options));
}

function addDecommission(broker: MilenaCommand): void {
  const command = adminCommand(broker, 'decommission', 'Move all replicas off brokers and unregister the brokers')
    .example('Remove two brokers', 'milena broker decommission 4 5 --wait')
    .example('Keep a broker after all', 'milena broker decommission 4 --undo')
    .example('Remove a machine', 'milena broker decommission --machine host-4 --wait')
    .argument('[broker...]', 'Broker ids', nodeIds)
    .option('--machine <id>', ALL_OF_MACHINE)
    .option('--wait', 'Show the progress until the brokers can be stopped')
    .option('--allow-rack-loss', 'Accept that partitions span fewer racks afterwards')
    .addOption(
      new Option('--undo', 'Undo a running or completed decommission').conflicts([
        'wait',
        'allowRackLoss',
        'throttle',
        'maxMoves',
      ]),
    );
  addLimitOptions(command).action(async (ids: number[], options: DecommissionOptions) =>
    (await import('./decommission.js')).decommission(ids, options),
  );
}

function addMaintenance(broker: MilenaCommand): void {
  adminCommand(broker, 'maintenance', 'Move the leaderships off brokers and keep them away until --off')
    .example('Prepare a broker for a repair', 'milena broker maintenance 2 --wait')
    .example('Let the broker lead again', 'milena broker maintenance 2 --off')
    .example('Prepare a machine for a repair', 'milena broker maintenance --machine host-2 --wait')
    .argument('[broker...]', 'Broker ids', nodeIds)
    .option('--machine <id>', ALL_OF_MACHINE)
    .option('--wait', 'Wait until the brokers lead no partition; fail if a partition has no other in-sync replica')
    .addOption(new Option('--off', 'End maintenance mode').conflicts('wait'))
    .action(async (ids: number[], options: MaintenanceOptions) =>
      (await import('./maintenance.js')).maintenance(ids, options),
    );
}

function addRegistration(broker: MilenaCommand): void {
  const replicas = adminCommand(
    broker,
    'replicas',
    "List the replicas on a broker's disks, with their offsets and sizes",
  )
    .example('List the replicas of broker 1', 'milena broker replicas 1')
    .argument('<broker>', 'Broker id', nodeId);
  addListOptions(replicas, 'topic, partition_index, size_bytes, leader').action(
    async (id: number, options: ListOptions) => (await import('./list-replicas.js')).listReplicas(id, options),
  );
  adminCommand(
    broker,
    'unregister',
    'Remove the registration of brokers that are gone for good; their replicas are not moved',
  )
    .example('Remove a stopped broker that has no replicas', 'milena broker unregister 4')
    .argument('[broker...]', 'Broker ids', nodeIds)
    .option('--machine <id>', ALL_OF_MACHINE)
    .option('--dry-run', 'Validate the change without applying it')
    .action(async (ids: number[], options: UnregisterOptions) =>
      (await import('./unregister-broker.js')).unregisterBrokers(ids, options),
    );
}

function addStrays(broker: MilenaCommand): void {
  const commands = () => import('./stray-commands.js');
  const strays = adminCommand(
    broker,
    'strays',
    'List stray partition directories, which hold replicas that are no longer assigned to their broker',
  )
    .example('Show the largest first', "milena broker strays --order-by 'size_bytes desc'")
    .argument('[broker]', 'Broker id (default: all brokers)', nodeId);
  addListOptions(strays, 'broker_id, log_directory, directory, size_bytes').action(
    async (id: number | undefined, options: ListOptions) => (await commands()).listStrays(id, options),
  );
  adminCommand(broker, 'delete-strays', 'Delete stray partition directories of a broker; this cannot be undone')
    .example('Show what would be deleted', 'milena broker delete-strays 1 --all --dry-run')
    .example('Delete one directory', 'milena broker delete-strays 1 orders-0.5f0c1e7a9b3d4c2e8a6f1b0d7c9e3a42-stray')
    .argument('<broker>', 'Broker id', nodeId)
    .argument('[directory...]', 'Names of the directories, as `milena broker strays` prints them')
    .option('--all', 'Delete all stray directories of the broker', false)
    .option('--dry-run', 'Show the directories without deleting them', false)
    .action(async (id: number, names: string[], options: DeleteStraysOptions) =>
      (await commands()).deleteStrays(id, names, options),
    );
}
