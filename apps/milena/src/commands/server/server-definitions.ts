import { repeated, type MilenaCommand, type ProgramContext } from '@milena/cli-runtime';
import type { ServerOptions } from './server';

/** `milena server`. */
export function addServer(program: MilenaCommand, { environment }: ProgramContext): void {
  program
    .command('server')
    .description('Run a node with the roles in its configuration')
    .example('Run a node', 'milena server --config server.properties')
    .example('Run a node with a config override', 'milena server --config server.properties --set num.partitions=6')
    .option('--config <file>', 'Path of server.properties (default: only KAFKA_* variables)')
    .option('--set <key=value>', 'Override a config key of the file and the environment; repeatable', repeated, [])
    .option('--pretty', 'Write human-readable logs even if stderr is not a terminal', false)
    .action(async (options: ServerOptions) => {
      // SIGHUP must not stop a node, even before runService has installed its handler.
      process.on('SIGHUP', () => undefined);
      (await import('./server.js')).runServer(options, environment);
    });
}
