import { addAdopt } from '@milena/adopt-commands';
import { MilenaCommand, prepareConnections, type ProgramContext } from '@milena/cli-runtime';
import { addMigrateCommands } from '@milena/migrate-commands';
import { MILENA_VERSION } from '@milena/model';
import { Help } from 'commander';
import { addAcl } from './commands/acl/acl-definitions';
import { addAudit } from './commands/audit/audit-definitions';
import { addBackup } from './commands/backup/backup-definitions';
import { addBroker } from './commands/broker/broker-definitions';
import { addCluster } from './commands/cluster/cluster-definitions';
import { addConfig } from './commands/config/config-definitions';
import { addDebug } from './commands/debug/debug-definitions';
import { addFeatures } from './commands/features/features-definitions';
import { addGroup } from './commands/group/group-definitions';
import { addMetadata } from './commands/metadata/metadata-definitions';
import { addMirror } from './commands/mirror/mirror-definitions';
import { addNode } from './commands/node/node-definitions';
import { addQuorum } from './commands/quorum/quorum-definitions';
import { addQuota } from './commands/quota/quota-definitions';
import { addRecords } from './commands/records/record-definitions';
import { addSchema } from './commands/schema/schema-definitions';
import { addSecurity } from './commands/security/security-definitions';
import { addServer } from './commands/server/server-definitions';
import { addStorage } from './commands/storage/storage-definitions';
import { addTopic } from './commands/topic/topic-definitions';
import { addTransaction } from './commands/transaction/transaction-definitions';
import { addUser } from './commands/user/user-definitions';
import { addZnode } from './commands/znode/znode-definitions';
import { addCompletion } from './completion/completion-definition';
import { addContainer } from './container/container-definition';
import { addDev } from './dev/dev-definition';

/** Defines the CLI. Each command imports its implementation when it runs, which keeps startup fast. */
export function createProgram(context: ProgramContext): MilenaCommand {
  const program = new MilenaCommand('milena')
    .description('Run and manage Milena, a Kafka-compatible event streaming platform')
    .example('Start a local cluster', 'milena dev')
    .example('Create a topic, in another terminal', 'milena topic create orders --partitions 3')
    .example('Produce a record', 'echo hello | milena produce orders')
    .example('Print all records and exit', 'milena consume orders --exit')
    .version(MILENA_VERSION, '-V, --version', 'Print the version')
    .helpOption('-h, --help', 'Show this help')
    .helpCommand('help [command]', 'Show the help of a command')
    .configureHelp({
      // The default of a flag or a repeatable option is obvious.
      optionDescription: (option) => new Help().optionDescription(option).replace(/ \(default: (\[\]|false)\)$/, ''),
    })
    .configureOutput({ outputError: (text, write) => write(usageLine(text)) })
    .exitOverride();
  addDev(program, context);
  addContainer(program, context);
  addRecords(program);
  addTopic(program);
  addGroup(program);
  addSchema(program);
  addBroker(program);
  addConfig(program);
  addFeatures(program);
  addSecurity(program);
  addUser(program);
  addAcl(program);
  addAudit(program);
  addQuorum(program, context);
  addMetadata(program);
  addCluster(program);
  addBackup(program);
  addMirror(program);
  addNode(program);
  addZnode(program);
  addDebug(program);
  addTransaction(program);
  addQuota(program);
  addMigrateCommands(program);
  addServer(program, context);
  addStorage(program, context);
  addAdopt(program, context);
  addCompletion(program, context);
  prepareConnections(program, context);
  program.addExamplesToHelp();
  return program;
}

/** Reformats a usage error from commander as one line. */
function usageLine(text: string): string {
  const [problem = '', ...rest] = text
    .trim()
    .replace(/^error: /, '')
    .split('\n');
  const message = [problem.replace(/\.$/, ''), ...rest.map((line) => line.replace(/^\(Did(.*)\)$/, 'did$1'))].join(
    ', ',
  );
  return `milena: ${message}${message.endsWith('?') ? '' : ';'} see --help for usage\n`;
}
