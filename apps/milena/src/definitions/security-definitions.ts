import { Option, type Command } from 'commander';
import { clusterCommand } from './cluster-definitions';
import { count, repeated } from './option-kinds';

const HOSTS = 'a name or address under which it is reached; may be repeated';

/** `milena init`, `certificate`, `user`, `acl` and `audit`. */
export function addSecurity(program: Command): void {
  const init = () => import('../commands/security/init.js');
  program
    .command('init')
    .description('make a secured cluster of one node: authority, certificates, an administrator, files for clients')
    .argument('<folder>', 'where all of it goes')
    .option('--host <host>', HOSTS, repeated, [])
    .option(
      '--replication-factor <n>',
      'replicas of the internal topics; groups and transactions wait for that many brokers',
      count,
    )
    .option('--no-server', 'create only the certificate authority (CA) and the files of the administrator')
    .action(async (folder, options) => (await init()).initCommand(folder, options));
  program
    .command('certificate')
    .description('make or renew <folder>/<name>.pem, with the authority that init has left there')
    .argument('<folder>')
    .argument('<name>', 'of a user, or of a node')
    .option('--host <host>', `of a node: ${HOSTS}`, repeated, [])
    .option('--role <role>', 'controller, broker, gateway, zookeeper or operator; may be repeated', repeated, [])
    .option('--days <n>', 'how long it counts', count, 365)
    .option('--force', 'replace <name>.pem if it exists, as when you renew a certificate')
    .action(async (folder, name, options) => (await init()).certificateCommand(folder, name, options));
  addUser(program.command('user').description('users with passwords'));
  addAcl(program.command('acl').description('who may do what'));
  program
    .command('audit')
    .description('the audit log')
    .command('verify')
    .description('check that no line was changed or taken out, and show the hash of the last')
    .argument('<file...>', 'oldest first')
    .option(
      '--since <hash>',
      'require every line after this hash, printed by an earlier run; older lines may be missing',
    )
    .action(async (files, options) =>
      (await import('../commands/security/audit-verify.js')).verifyAuditCommand(files, options),
    );
}

function addUser(user: Command): void {
  const commands = () => import('../commands/security/user-commands.js');
  clusterCommand(user, 'set', 'make a user, or give one a new password; it is printed once')
    .argument('<user>')
    .option('--password-stdin', 'read the password from standard input instead')
    .option(
      '--mechanism <list>',
      "SCRAM-SHA-256, SCRAM-SHA-512 or both; the user's other credential is deleted (default: the user's current mechanisms, or SCRAM-SHA-512)",
    )
    .action(async (name, options) => (await commands()).setUser(name, options));
  clusterCommand(user, 'list', 'list the users').action(async (options) => (await commands()).listUsers(options));
  clusterCommand(user, 'delete', 'let a user log in no more')
    .argument('<user>')
    .action(async (name, options) => (await commands()).deleteUser(name, options));
}

function addAcl(acl: Command): void {
  const commands = () => import('../commands/security/acl-commands.js');
  const sentence = (verb: 'allow' | 'deny' | 'remove' | 'why', description: string, host: string): Command =>
    clusterCommand(acl, verb, description)
      .argument('<user>', "alice, or '*' for everybody")
      .argument('<operations>', 'READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, ALL ...; separated by commas')
      .argument('<type>', 'topic, group, transactional-id or cluster')
      .argument('[resource]', "its name; 'shop.*' for all that begin so, '*' for all")
      .addOption(
        new Option('--host <address>', `the client's IP address${verb === 'why' ? '' : ', or a CIDR range'}`).default(
          host,
        ),
      )
      .action(async (user, operations, type, name, options) =>
        (await commands())[verb]({ user, operations, type, name }, options),
      );
  sentence('allow', 'let a user do something', '*');
  sentence('deny', 'forbid it, whatever allows it', '*');
  sentence('remove', 'take back what allow or deny has said', '*');
  sentence('why', 'name the rule that decides whether a user may do something', '127.0.0.1');
  clusterCommand(acl, 'list', 'list the ACLs').action(async (options) => (await commands()).list(options));
}
