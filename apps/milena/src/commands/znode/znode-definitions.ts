import { adminCommand, type GatewayOptions, type MilenaCommand } from '@milena/cli-runtime';

const commands = () => import('./znode-commands.js');

/** `milena znode`. */
export function addZnode(program: MilenaCommand): void {
  const znode = program.command('znode').description('Inspect the znodes, sessions and watches of ZooKeeper clients');
  adminCommand(znode, 'get', 'Show the data, stat and ACL of a znode')
    .example('Find the session that holds a lock', 'milena znode get /locks/one')
    .argument('<path>', 'Absolute path of the znode')
    .action(async (path: string, options: GatewayOptions) => (await commands()).getZnode(path, options));
  adminCommand(znode, 'list', 'List the children of a znode')
    .example('List the children of /locks', 'milena znode list /locks')
    .argument('[path]', 'Absolute path of the parent', '/')
    .action(async (path: string, options: GatewayOptions) => (await commands()).listZnodes(path, options));
  adminCommand(znode, 'sessions', 'List the sessions with their shim, client address and ephemeral znodes')
    .example('List all sessions', 'milena znode sessions')
    .action(async (options: GatewayOptions) => (await commands()).listSessions(options));
  adminCommand(znode, 'watches', 'List the watches of all shims')
    .example('Find the sessions that wait for a lock', 'milena znode watches /locks')
    .argument('[path]', 'List only the watches on this path and below it', '/')
    .option('--session <id>', 'List only the watches of this session, such as 0x10000000000002a')
    .action(async (path: string, options: GatewayOptions & { session?: string }) =>
      (await commands()).listWatches(path, options),
    );
}
