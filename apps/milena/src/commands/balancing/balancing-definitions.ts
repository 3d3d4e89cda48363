import { adminCommand, commandGroup, count, nodeId, nonNegativeInteger } from '@milena/cli-runtime';
import { InvalidArgumentError, Option, type Command } from 'commander';
import type { BalanceOptions } from './balance';
import type { DecommissionOptions } from './decommission';
import type { MaintenanceOptions } from './maintenance';
import type { ReplicationFactorOptions } from './set-replication-factor';

/** The commands that move replicas and leaderships. */
export function addBalancingCommands(program: Command): void {
  addBalance(commandGroup(program, 'cluster'));
  addDecommission(commandGroup(program, 'broker'));
  addMaintenance(commandGroup(program, 'broker'));
  addSetReplicationFactor(commandGroup(program, 'topic'));
}

function addBalance(cluster: Command): void {
  const command = adminCommand(cluster, {
    name: 'balance',
    description: 'Show the replica moves that would balance the cluster, and execute them with --execute',
    methods: ['PlanBalance', 'ListPlannedMoves', 'ExecuteBalance', 'GetBalance', 'CancelBalance'].map(
      (method) => `BalanceService/${method}`,
    ),
    examples: [
      ['Show the plan and change nothing', 'milena cluster balance'],
      ['Execute the plan that was shown', 'milena cluster balance --execute --plan 12-5f3a9c01'],
      ['Plan and execute at 50 MB/s per broker', 'milena cluster balance --execute --throttle 50000000'],
      ['Follow the running balance', 'milena cluster balance --status --wait'],
    ],
  })
    .option('--all-moves', 'List every move in the table, not only the first 20')
    .option('--execute', 'Execute the plan and show its progress')
    .option('--plan <id>', 'With --execute: execute the plan that an earlier run showed, or fail if it is stale')
    .option('--detach', 'With --execute: return once the balance has started');
  withLimits(command)
    .addOption(new Option('--status', 'Show the running or last balance').conflicts(['execute', 'allMoves']))
    .addOption(new Option('--cancel', 'Cancel the running balance').conflicts(['execute', 'status', 'allMoves']))
    .option('--wait', 'With --status or --cancel: wait until the balance has ended')
    .action(async (options: BalanceOptions) => (await import('./balance.js')).balance(options));
}

function addDecommission(broker: Command): void {
  const command = adminCommand(broker, {
    name: 'decommission',
    description: 'Move all replicas off brokers and unregister the brokers',
    methods: ['BrokerService/DecommissionBroker', 'BrokerService/RecommissionBroker', 'BrokerService/GetBroker'],
    examples: [
      ['Remove two brokers', 'milena broker decommission 4 5 --wait'],
      ['Keep a broker after all', 'milena broker decommission 4 --undo'],
    ],
  })
    .argument('<broker...>', 'Broker ids', (text, before: number[] | undefined) => [...(before ?? []), nodeId(text)])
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
  withLimits(command).action(async (ids: number[], options: DecommissionOptions) =>
    (await import('./decommission.js')).decommission(ids, options),
  );
}

function addMaintenance(broker: Command): void {
  adminCommand(broker, {
    name: 'maintenance',
    description: 'Move the leaderships off a broker and keep them away until --off',
    methods: ['BrokerService/StartBrokerMaintenance', 'BrokerService/EndBrokerMaintenance'],
    examples: [
      ['Prepare a broker for a repair', 'milena broker maintenance 2 --wait'],
      ['Let the broker lead again', 'milena broker maintenance 2 --off'],
    ],
  })
    .argument('<broker>', 'Broker id', nodeId)
    .option('--wait', 'Wait until the broker leads no partition; fail if a partition has no other in-sync replica')
    .addOption(new Option('--off', 'End maintenance mode').conflicts('wait'))
    .action(async (id: number, options: MaintenanceOptions) =>
      (await import('./maintenance.js')).maintenance(id, options),
    );
}

function addSetReplicationFactor(topic: Command): void {
  const command = adminCommand(topic, {
    name: 'set-replication-factor',
    description: 'Add or remove replicas of every partition of a topic',
    methods: ['TopicService/SetReplicationFactor'],
    examples: [['Raise the replication factor to 3', 'milena topic set-replication-factor orders 3 --wait']],
  })
    .argument('<topic>', 'Topic name')
    .argument('<factor>', 'New replication factor', count)
    .option('--wait', 'Show the progress until every partition has changed')
    .addOption(new Option('--dry-run', 'Show what would be copied and change nothing').conflicts('wait'));
  withLimits(command).action(async (name: string, factor: number, options: ReplicationFactorOptions) =>
    (await import('./set-replication-factor.js')).setReplicationFactor(name, factor, options),
  );
}

function withLimits(command: Command): Command {
  return command
    .option('--throttle <bytes per second>', 'Limit the copying on each broker to this rate', positiveRate)
    .option('--max-moves <count>', 'Move at most this many partitions at the same time', count);
}

/** The API reads 0 as the default rate, which is not what someone who types `--throttle 0` expects. */
function positiveRate(text: string): number {
  const rate = nonNegativeInteger(text);
  if (rate === 0) throw new InvalidArgumentError('It must be at least 1.');
  return rate;
}
