import { adminCommand, type MilenaCommand, resourceId } from '@milena/cli-runtime';
import { Option } from 'commander';
import { addListOptions, type ListOptions } from '../list-options';
import type { QuotaOptions } from './quota-commands';

const commands = () => import('./quota-commands.js');

/** `milena quota`. */
export function addQuota(program: MilenaCommand): void {
  const quota = program.command('quota').description('Manage client quotas');
  const list = adminCommand(quota, 'list', 'List the quotas of users, client ids and IP addresses').example(
    'List all quotas',
    'milena quota list',
  );
  addListOptions(list, 'user, client_id, ip').action(async (options: ListOptions) =>
    (await commands()).listQuotas(options),
  );
  addEntityOptions(
    adminCommand(quota, 'set', 'Set limits of a user, a client id, both, or an IP address')
      .example('Limit a user to 1 MiB/s per broker', 'milena quota set --user alice producer_byte_rate=1MiB')
      .example(
        'Limit the new connections of every address',
        'milena quota set --default-ip connection_creation_rate=50',
      ),
  )
    .argument(
      '<key=value...>',
      'producer_byte_rate, consumer_byte_rate, request_percentage, controller_mutation_rate or connection_creation_rate',
    )
    .action(async (limits: string[], options: QuotaOptions) => (await commands()).setQuota(limits, options));
  addEntityOptions(
    adminCommand(quota, 'delete', 'Delete limits of a user, a client id, both, or an IP address').example(
      'Delete all limits of a user',
      'milena quota delete --user alice',
    ),
  )
    .argument('[key...]', 'Keys of the limits to delete (default: all)')
    .action(async (keys: string[], options: QuotaOptions) => (await commands()).deleteQuota(keys, options));
}

function addEntityOptions(command: MilenaCommand): MilenaCommand {
  return command
    .option('--user <name>', 'User name', resourceId('users'))
    .addOption(new Option('--default-user', 'Every user that has no quota of its own').conflicts('user'))
    .option('--client-id <id>', 'Client id')
    .addOption(new Option('--default-client-id', 'Every client id that has no quota of its own').conflicts('clientId'))
    .option('--ip <address>', 'IP address')
    .addOption(new Option('--default-ip', 'Every IP address that has no quota of its own').conflicts('ip'))
    .option('--dry-run', 'Only validate the change');
}
