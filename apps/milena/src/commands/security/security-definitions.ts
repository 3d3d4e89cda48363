import { clusterCommand, count, repeated } from '@milena/cli-runtime';
import { Option, type Command } from 'commander';

const HOSTS = 'Host name or IP address of the node; repeatable';

/** `milena init`, `certificate`, `user`, `acl` and `audit`. */
export function addSecurity(program: Command): void {
  const init = () => import('./init.js');
  program
    .command('init')
    .description('Create a secured single-node cluster: CA, certificates, admin user and config files')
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
    .argument('<directory>', 'Directory created by init, which contains the CA')
    .argument('<name>', 'User or node name; the key and certificate are written to <directory>/<name>.pem')
    .option('--host <host>', HOSTS, repeated, [])
    .option(
      '--role <role>',
      'Role to grant: controller, broker, gateway, zookeeper or operator; repeatable',
      repeated,
      [],
    )
    .option('--days <n>', 'Validity period in days', count, 365)
    .option('--force', 'Replace an existing <name>.pem, for example to renew the certificate')
    .action(async (directory, name, options) => (await init()).certificateCommand(directory, name, options));
  addUser(program.command('user').description('Manage SCRAM users'));
  addAcl(program.command('acl').description('Manage access control lists (ACLs)'));
  program
    .command('audit')
    .description('Verify the audit log')
    .command('verify')
    .description('Check that no audit record was changed or removed, and print the last hash')
    .argument('<file...>', 'Audit log files, oldest first')
    .option('--since <hash>', 'Require all records after this hash from an earlier run; older records may be missing')
    .action(async (files, options) => (await import('./audit-verify.js')).verifyAuditCommand(files, options));
}

function addUser(user: Command): void {
  const commands = () => import('./user-commands.js');
  clusterCommand(user, 'set', 'Create a user or change its password; a generated password is printed once')
    .argument('<user>', 'User name')
    .option('--password-stdin', 'Read the password from standard input instead of generating one')
    .option(
      '--mechanism <list>',
      "SCRAM-SHA-256, SCRAM-SHA-512 or both; the user's other credential is deleted (default: the user's current mechanisms, or SCRAM-SHA-512)",
    )
    .action(async (name, options) => (await commands()).setUser(name, options));
  clusterCommand(user, 'list', 'List users and their SCRAM mechanisms').action(async (options) =>
    (await commands()).listUsers(options),
  );
  clusterCommand(user, 'delete', 'Delete all SCRAM credentials of a user')
    .argument('<user>', 'User name')
    .action(async (name, options) => (await commands()).deleteUser(name, options));
}

function addAcl(acl: Command): void {
  const commands = () => import('./acl-commands.js');
  const aclCommand = (verb: 'allow' | 'deny' | 'remove' | 'why', description: string, host: string): Command =>
    clusterCommand(acl, verb, description)
      .argument('<user>', "User name, or '*' for all users")
      .argument(
        '<operations>',
        'Comma-separated operations, such as READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE or ALL',
      )
      .argument('<type>', 'Resource type: topic, group, transactional-id or cluster')
      .argument('[resource]', "Resource name, a prefix such as 'shop.*', or '*' for all; omit it for cluster")
      .addOption(
        new Option('--host <address>', `Client IP address${verb === 'why' ? '' : ' or CIDR range'}`).default(host),
      )
      .action(async (user, operations, type, name, options) =>
        (await commands())[verb]({ user, operations, type, name }, options),
      );
  aclCommand('allow', 'Add ACLs that allow operations', '*');
  aclCommand('deny', 'Add ACLs that deny operations; deny overrides allow', '*');
  aclCommand('remove', 'Remove matching allow and deny ACLs', '*');
  aclCommand('why', 'Show whether an operation is authorized, and which ACL or config decides it', '127.0.0.1');
  clusterCommand(acl, 'list', 'List ACLs').action(async (options) => (await commands()).list(options));
}
