import { clusterCommand, nodeId, nonNegativeInteger } from '@milena/cli-runtime';
import type { ClusterOptions } from '@milena/cli-runtime/kafka';
import type { Command } from 'commander';
import type { RestartCheckOptions } from './restart-check';

/** `milena broker`. */
export function addBroker(program: Command): void {
  const broker = program.command('broker').description('List and describe brokers, and check whether a node may stop');
  const commands = () => import('./broker-commands.js');
  clusterCommand(broker, 'list', 'List brokers with their state, replica counts and disk state').action(
    async (options: ClusterOptions) => (await commands()).listBrokers(options),
  );
  clusterCommand(broker, 'describe', 'Show the details of brokers')
    .argument('<broker...>', 'Broker ids')
    .action(async (ids: string[], options: ClusterOptions) => (await commands()).describeBrokers(ids, options));
  clusterCommand(broker, 'restart-check', 'Check whether a broker or controller may stop now; exit code 0 if it may')
    .argument('<node>', 'Node id of a broker or controller', nodeId)
    .option('--wait', 'Repeat the check until the node may stop')
    .option('--timeout <seconds>', 'How long --wait repeats the check', nonNegativeInteger, 300)
    .option('--strict', 'Also fail if a partition or the quorum can never spare the node')
    .action(async (id: number, options: RestartCheckOptions) =>
      (await import('./restart-check.js')).checkRestart(id, options),
    );
}
