import { adminCommand, count, repeated, type GatewayOptions, type MilenaCommand } from '@milena/cli-runtime';
import { PROCESS_ROLES } from '@milena/model';

const HOSTS = 'Host name or IP address of the node; repeatable';

/** `milena init`, `milena certificate` and `milena whoami`. */
export function addSecurity(program: MilenaCommand): void {
  const init = () => import('./init.js');
  program
    .command('init')
    .description('Create a secured single-node cluster: CA, certificates, admin user and config files')
    .example('Create a secured node that listens on loopback', 'milena init cluster')
    .example(
      'Create a secured node that is reachable over the network',
      'milena init cluster --host kafka-1.example.com',
    )
    .argument('<directory>', 'New or empty directory to write the files to')
    .option('--host <host>', HOSTS, repeated, [])
    .option(
      '--replication-factor <n>',
      'Replication factor of the internal topics; groups and transactions need that many brokers',
      count,
    )
    .option('--no-server', 'Create only the certificate authority (CA) and the admin client files')
    .action(async (directory, options) => (await init()).initCommand(directory, options));
  program
    .command('certificate')
    .description('Issue or renew a TLS certificate with the CA created by init')
    .example('Issue a broker certificate', 'milena certificate cluster node-2 --role broker --host kafka-2.example.com')
    .example('Renew the client certificate of a user', 'milena certificate cluster alice --days 90 --force')
    .argument('<directory>', 'Directory created by init, which contains the CA')
    .argument('<name>', 'User or node name; the key and certificate are written to <directory>/<name>.pem')
    .option('--host <host>', HOSTS, repeated, [])
    .option('--role <role>', `Role to grant: ${PROCESS_ROLES.join(', ')} or operator; repeatable`, repeated, [])
    .option('--days <n>', 'Validity period in days', count, 365)
    .option('--force', 'Replace an existing <name>.pem, for example to renew the certificate')
    .action(async (directory, name, options) => (await init()).certificateCommand(directory, name, options));
  adminCommand(program, 'whoami', 'Show your principal and the operations that it may perform')
    .example('Check the credentials of a client', 'milena whoami --command-config alice.properties')
    .action(async (options: GatewayOptions) => (await import('./whoami.js')).whoami(options));
}
