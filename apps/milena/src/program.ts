import { addAdminCommands } from '@milena/admin-commands';
import { addAdopt } from '@milena/adopt-commands';
import { prepareConnections, type ProgramContext } from '@milena/cli-runtime';
import { addMigrateCommands } from '@milena/migrate-commands';
import { MILENA_VERSION } from '@milena/model';
import { Command, Help } from 'commander';
import { addBroker, addConfig, addFeatures, addGroup, addTopic } from './definitions/cluster-definitions';
import { addCompletion } from './definitions/completion-definition';
import { addDev } from './definitions/dev-definition';
import { addExamples } from './definitions/examples';
import { addLab } from './definitions/lab-definition';
import { addMetadata } from './definitions/metadata-definitions';
import { addQuorum } from './definitions/quorum-definition';
import { addRecords } from './definitions/record-definitions';
import { addSecurity } from './definitions/security-definitions';
import { addServer } from './definitions/server-definition';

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
