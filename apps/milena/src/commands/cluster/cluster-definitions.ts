import { adminCommand, nodeId, timeoutOption, type GatewayOptions, type MilenaCommand } from '@milena/cli-runtime';
import { PROCESS_ROLES } from '@milena/model';
import { Option } from 'commander';
import { addLimitOptions } from '../balancing/limit-options';
import type { RepairOptions, ResumeRetentionOptions } from '../backup/store-repairs';
import type { BalanceOptions } from './balance';
import type { HealthOptions } from './cluster-health';
import type { RollingRestartOptions } from './rolling-restart/rolling-restart';

/** `milena cluster`. */
export function addCluster(program: MilenaCommand): void {
  const cluster = program.command('cluster').description('Create, describe, check, balance and restart the cluster');
  adminCommand(
    cluster,
    'health',
    'Show what is wrong and what to do; exit code 0 if healthy, 4 if degraded, 5 if unavailable',
  )
    .example('Check the cluster', 'milena cluster health')
    .example('Print a report whenever the health changes', 'milena cluster health --watch')
    .option('--watch', 'Keep running, and print each report that differs from the one before')
    .action(async (options: HealthOptions) => (await import('./cluster-health.js')).clusterHealth(options));
  adminCommand(
    cluster,
    'describe',
    'Show the cluster id, the active controller, and the numbers of brokers, topics and partitions',
  )
    .example('Describe a remote cluster', 'milena cluster describe --admin-server gateway-1:9644')
    .action(async (options: GatewayOptions) => (await import('./describe-cluster.js')).describeCluster(options));
  adminCommand(cluster, 'tiered-storage', 'Show whether each broker can use the object store, and its upload lag')
    .example('Check the object store', 'milena cluster tiered-storage')
    .action(async (options: GatewayOptions) => (await import('./tiered-storage.js')).describeTieredStorage(options));
  addStoreRepairs(cluster);
  addBalance(cluster);
  addInit(cluster);
  addRollingRestart(cluster);
}

function addStoreRepairs(cluster: MilenaCommand): void {
  const commands = () => import('../backup/store-repairs.js');
  adminCommand(
    cluster,
    'take-over-store',
    'Let this copy of a cluster write to the object store in place of the stopped original',
  )
    .example('Check that the original has stopped', 'milena cluster take-over-store --dry-run')
    .example('Continue after the restore of a cold backup', 'milena cluster take-over-store')
    .option('--dry-run', 'Change nothing, and check that the take-over is needed and allowed', false)
    .action(async (options: RepairOptions) => (await commands()).takeOverStore(options));
  adminCommand(cluster, 'resume-retention', 'Resume the retention of tiered topics after a restore or a take-over')
    .example('Show what retention would delete', 'milena cluster resume-retention --dry-run')
    .example('Resume it, unless it would delete records at once', 'milena cluster resume-retention')
    .option('--dry-run', 'Change nothing, and show how many offsets retention would delete', false)
    .option('--delete-expired', 'Resume although retention deletes records at once; this cannot be undone', false)
    .action(async (options: ResumeRetentionOptions) => (await commands()).resumeRetention(options));
}

function addInit(cluster: MilenaCommand): void {
  cluster
    .command('init')
    .description('Write the certificates, configuration and install script of each host of a secured cluster')
    .example('Create a cluster, or add the new hosts of the file to it', 'milena cluster init cluster.yaml')
    .argument('<file>', 'YAML file that lists the hosts with their roles and racks')
    .option('--directory <path>', 'Directory to write to (default: the path of the file without its extension)')
    .action(async (file, options) => (await import('./init/cluster-init.js')).clusterInit(file, options));
}

function addBalance(cluster: MilenaCommand): void {
  const command = adminCommand(
    cluster,
    'balance',
    'Show the replica moves that would balance the cluster, and execute them with --execute',
  )
    .example('Show the plan and change nothing', 'milena cluster balance')
    .example('Execute the plan that was shown', 'milena cluster balance --execute --plan 12-5f3a9c01')
    .example('Plan and execute at 50 MB/s per broker', 'milena cluster balance --execute --throttle 50000000')
    .example('Follow the running balance', 'milena cluster balance --status --wait')
    .option('--all-moves', 'List every move in the table, not only the first 20')
    .option('--execute', 'Execute the plan and show its progress')
    .option('--plan <id>', 'With --execute: execute the plan that an earlier run showed, or fail if it is stale')
    .option('--detach', 'With --execute: return once the balance has started');
  addLimitOptions(command)
    .addOption(new Option('--status', 'Show the running or last balance').conflicts(['execute', 'allMoves']))
    .addOption(new Option('--cancel', 'Cancel the running balance').conflicts(['execute', 'status', 'allMoves']))
    .option('--wait', 'With --status or --cancel: wait until the balance has ended')
    .action(async (options: BalanceOptions) => (await import('./balance.js')).balance(options));
}

function addRollingRestart(cluster: MilenaCommand): void {
  const exec = "--exec 'ssh {host} sudo systemctl restart milena-{service}'";
  adminCommand(cluster, 'rolling-restart', 'Restart all nodes one at a time, each when it is safe, with your command')
    .example('Show the order and the commands', `milena cluster rolling-restart ${exec} --dry-run`)
    .example('Restart every node', `milena cluster rolling-restart ${exec}`)
    .example('Continue after a failure or Ctrl-C', `milena cluster rolling-restart ${exec} --resume`)
    .example(
      'Restart only the brokers',
      "milena cluster rolling-restart --exec './restart.sh {host} {role}' --role broker",
    )
    .requiredOption(
      '--exec <command>',
      'Shell command that restarts one node, or one supervisor with all its brokers; may use {host}, {role}, {service} and {id}',
    )
    .addOption(
      new Option('--role <role...>', 'Restart only the nodes that have one of these roles')
        .choices(PROCESS_ROLES)
        .default([], 'all'),
    )
    .addOption(
      new Option('--exclude <node...>', 'Neither restart nor wait for these nodes, such as one that is down')
        .argParser((text, before: readonly number[]) => [...before, nodeId(text)])
        .default([], 'none'),
    )
    .addOption(timeoutOption('Limit for the command and for each wait', 1_200_000))
    .option('--strict', 'Do not restart a node while its restart check has warnings')
    .option('--dry-run', 'Show the order and the commands, and restart nothing')
    .addOption(new Option('--resume', 'Continue the run that the state file records').conflicts('dryRun'))
    .option('--state-file <file>', 'Records the progress until the run is complete', 'milena-rolling-restart.json')
    .action(async (options: RollingRestartOptions) =>
      (await import('./rolling-restart/rolling-restart.js')).rollingRestart(options),
    );
}
