import { adminCommand, commandGroup, nodeId, type GatewayOptions } from '@milena/cli-runtime';
import type { Command } from 'commander';
import { addListOptions, type ListOptions } from '../list-options';

/** `milena node`. */
export function addNodeCommands(program: Command): void {
  const node = commandGroup(program, 'node', 'List running processes of any role, and change their log level');
  const commands = () => import('./node-commands.js');
  const list = adminCommand(node, {
    name: 'list',
    description: 'List the running brokers, controllers, gateways and ZooKeeper shims',
    methods: ['NodeService/ListNodes'],
    examples: [
      ['Show the version of every node', 'milena node list'],
      ['Find nodes whose log level was changed', "milena node list --filter 'log_level != info'"],
    ],
  });
  addListOptions(list, 'node_id, roles, version, hostname, log_level').action(async (options: ListOptions) =>
    (await commands()).listNodes(options),
  );
  adminCommand(node, {
    name: 'describe',
    description: 'Show the roles, version, start time and log level of a running node',
    methods: ['NodeService/GetNode'],
    examples: [['Show the log level of node 1', 'milena node describe 1']],
  })
    .argument('<node>', 'Node id', nodeId)
    .action(async (id: number, options: GatewayOptions) => (await commands()).describeNode(id, options));
  adminCommand(node, {
    name: 'set-log-level',
    description: 'Change the log level of a running node until it restarts',
    methods: ['NodeService/SetLogLevel'],
    examples: [['Log more details on node 1', 'milena node set-log-level 1 debug']],
  })
    .argument('<node>', 'Node id', nodeId)
    .argument('<level>', 'debug, info, warn or error')
    .action(async (id: number, level: string, options: GatewayOptions) =>
      (await commands()).setLogLevel(id, level, options),
    );
}
