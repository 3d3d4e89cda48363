import { adminCommand, commandGroup, type GatewayOptions } from '@milena/cli-runtime';
import type { Command } from 'commander';

const commands = () => import('./znode-commands.js');

/** `milena znode`. */
export function addZnodeCommands(program: Command): void {
  const znode = commandGroup(program, 'znode', 'Inspect the znodes, sessions and watches of ZooKeeper clients');
  adminCommand(znode, {
    name: 'get',
    description: 'Show the data, stat and ACL of a znode',
    methods: ['ZnodeService/GetZnode'],
    examples: [['Find the session that holds a lock', 'milena znode get /locks/one']],
  })
    .argument('<path>', 'Absolute path of the znode')
    .action(async (path: string, options: GatewayOptions) => (await commands()).getZnode(path, options));
  adminCommand(znode, {
    name: 'list',
    description: 'List the children of a znode',
    methods: ['ZnodeService/ListZnodes'],
    examples: [['List the children of /locks', 'milena znode list /locks']],
  })
    .argument('[path]', 'Absolute path of the parent', '/')
    .action(async (path: string, options: GatewayOptions) => (await commands()).listZnodes(path, options));
  adminCommand(znode, {
    name: 'sessions',
    description: 'List the sessions with their shim, client address and ephemeral znodes',
    methods: ['ZnodeService/ListSessions'],
    examples: [['List all sessions', 'milena znode sessions']],
  }).action(async (options: GatewayOptions) => (await commands()).listSessions(options));
  adminCommand(znode, {
    name: 'watches',
    description: 'List the watches of all shims',
    methods: ['ZnodeService/ListWatches'],
    examples: [['Find the sessions that wait for a lock', 'milena znode watches /locks']],
  })
    .argument('[path]', 'List only the watches on this path and below it', '/')
    .option('--session <id>', 'List only the watches of this session, such as 0x10000000000002a')
    .action(async (path: string, options: GatewayOptions & { session?: string }) =>
      (await commands()).listWatches(path, options),
    );
}
