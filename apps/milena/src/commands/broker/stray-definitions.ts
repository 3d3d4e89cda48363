import { adminCommand, commandGroup, nodeId } from '@milena/cli-runtime';
import type { Command } from 'commander';
import { addListOptions, type ListOptions } from '../list-options';
import type { DeleteStraysOptions } from './stray-commands';

/** `milena broker strays` and `milena broker delete-strays`. */
export function addStrayCommands(program: Command): void {
  const commands = () => import('./stray-commands.js');
  const broker = commandGroup(program, 'broker');
  const strays = adminCommand(broker, {
    name: 'strays',
    description: 'List stray partition directories, which hold replicas that are no longer assigned to their broker',
    methods: ['BrokerService/ListStrayDirectories'],
    examples: [['Show the largest first', "milena broker strays --order-by 'size_bytes desc'"]],
  }).argument('[broker]', 'Broker id (default: all brokers)', nodeId);
  addListOptions(strays, 'broker_id, log_directory, directory, size_bytes').action(
    async (id: number | undefined, options: ListOptions) => (await commands()).listStrays(id, options),
  );
  adminCommand(broker, {
    name: 'delete-strays',
    description: 'Delete stray partition directories of a broker; this cannot be undone',
    methods: ['BrokerService/ListStrayDirectories', 'BrokerService/DeleteStrayDirectories'],
    examples: [
      ['Show what would be deleted', 'milena broker delete-strays 1 --all --dry-run'],
      ['Delete one directory', 'milena broker delete-strays 1 orders-0.5f0c1e7a9b3d4c2e8a6f1b0d7c9e3a42-stray'],
    ],
  })
    .argument('<broker>', 'Broker id', nodeId)
    .argument('[directory...]', 'Names of the directories, as `milena broker strays` prints them')
    .option('--all', 'Delete all stray directories of the broker', false)
    .option('--dry-run', 'Show the directories without deleting them', false)
    .action(async (id: number, names: string[], options: DeleteStraysOptions) =>
      (await commands()).deleteStrays(id, names, options),
    );
}
