import { addAdopt } from '@milena/adopt-commands';
import { prepareConnections, type ProgramContext } from '@milena/cli-runtime';
import { addMigrateCommands } from '@milena/migrate-commands';
import { MILENA_VERSION } from '@milena/model';
import { Command, Help } from 'commander';
import { addAdminCommands } from './commands/add-admin-commands';
import { addBroker } from './commands/broker/broker-definitions';
import { addConfig } from './commands/config/config-definitions';
import { addExamples } from './commands/examples';
import { addFeatures } from './commands/features/features-definitions';
import { addGroup } from './commands/group/group-definitions';
import { addMetadata } from './commands/metadata/metadata-definitions';
import { addQuorum } from './commands/quorum/quorum-definitions';
import { addRecords } from './commands/records/record-definitions';
import { addSecurity } from './commands/security/security-definitions';
import { addServer } from './commands/server/server-definitions';
import { addTopic } from './commands/topic/topic-definitions';
import { addCompletion } from './completion/completion-definition';
import { addDev } from './dev/dev-definition';
import { addLab } from './lab/lab-definition';

/** Defines the CLI. Each command imports its implementation when it runs, which keeps startup fast. */
export function createProgram(context: ProgramContext): Command {
  const program = new Command('milena')
    .description('Run and manage Milena, a Kafka-compatible event streaming platform')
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
  addLab(program, context);
  addRecords(program);
  addTopic(program);
  addGroup(program);
  addBroker(program);
  addConfig(program);
  addFeatures(program);
  addSecurity(program);
  addQuorum(program, context);
  addMetadata(program);
  addAdminCommands(program);
  addMigrateCommands(program);
  addServer(program, context);
  addAdopt(program, context);
  addCompletion(program, context);
  prepareConnections(program, context);
  addExamples(program);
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
