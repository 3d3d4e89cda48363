import { clusterCommand, type MilenaCommand, resourceId } from '@milena/cli-runtime';

/** `milena user`. */
export function addUser(program: MilenaCommand): void {
  const user = program.command('user').description('Manage SCRAM users');
  const commands = () => import('./user-commands.js');
  clusterCommand(user, 'set', 'Create a user or change its password; a generated password is printed once')
    .example(
      'Create a user with a generated password',
      'milena user set alice --command-config cluster/admin.properties',
    )
    .example('Set a password from a file', 'cat password.txt | milena user set alice --password-stdin')
    .argument('<user>', 'User name', resourceId('users'))
    .option('--password-stdin', 'Read the password from standard input instead of generating one')
    .option(
      '--mechanism <list>',
      "SCRAM-SHA-256, SCRAM-SHA-512 or both; the user's other credential is deleted (default: the user's current mechanisms, or SCRAM-SHA-512)",
    )
    .action(async (name, options) => (await commands()).setUser(name, options));
  clusterCommand(user, 'list', 'List users and their SCRAM mechanisms')
    .example('List the users of a secured cluster', 'milena user list --command-config cluster/admin.properties')
    .action(async (options) => (await commands()).listUsers(options));
  clusterCommand(user, 'delete', 'Delete all SCRAM credentials of a user')
    .example('Delete a user', 'milena user delete alice')
    .argument('<user>', 'User name', resourceId('users'))
    .action(async (name, options) => (await commands()).deleteUser(name, options));
}
