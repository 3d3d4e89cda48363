import { shellWord } from '@milena/model';

/** Quotes an argv as a shell command line. */
export function commandLine(argv: readonly string[]): string {
  return argv.map(shellWord).join(' ');
}

/** The `OTEL_*` variables, except the headers of the exporter, which usually hold a credential. */
const TRACING_VARIABLE = /^OTEL_(?!\w*HEADERS$)/;
const URL_WITH_CREDENTIALS = /\/\/[^/]*@/;

/** The command that restarts a node from another shell. It repeats the variables that make the node export traces. */
export function restartCommand(argv: readonly string[], environment: NodeJS.ProcessEnv): string {
  const variables = Object.entries(environment)
    .filter(([name, value = '']) => TRACING_VARIABLE.test(name) && !URL_WITH_CREDENTIALS.test(value))
    .map(([name, value = '']) => `${name}=${value}`);
  return commandLine(variables.length === 0 ? argv : ['env', ...variables, ...argv]);
}
