import { adminCommand, type GatewayOptions, type MilenaCommand } from '@milena/cli-runtime';

/** `milena debug`. */
export function addDebug(program: MilenaCommand): void {
  const debug = program.command('debug').description('Collect information for a bug report');
  adminCommand(
    debug,
    'bundle',
    'Write versions, configs, metadata, metrics and recent warnings of all nodes to an archive',
  )
    .example('Write a bundle, which has no secrets and no records', 'milena debug bundle incident.tar.gz')
    .argument('[file]', 'Path of the new archive (default: milena-debug-<time>.tar.gz)')
    .action(async (file: string | undefined, options: GatewayOptions) =>
      (await import('./debug-bundle.js')).writeDebugBundle(file, options),
    );
}
