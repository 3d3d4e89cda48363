import { adminCommand, commandGroup, type GatewayOptions } from '@milena/cli-runtime';
import type { Command } from 'commander';

/** `milena debug`. */
export function addDebugCommands(program: Command): void {
  adminCommand(commandGroup(program, 'debug', 'Collect information for a bug report'), {
    name: 'bundle',
    description: 'Write versions, configs, metadata, metrics and recent warnings of all nodes to an archive',
    methods: ['NodeService/GetNodeDiagnostics'],
    examples: [['Write a bundle, which has no secrets and no records', 'milena debug bundle incident.tar.gz']],
  })
    .argument('[file]', 'Path of the new archive (default: milena-debug-<time>.tar.gz)')
    .action(async (file: string | undefined, options: GatewayOptions) =>
      (await import('./debug-bundle.js')).writeDebugBundle(file, options),
    );
}
