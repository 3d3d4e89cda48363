import { adminCommand, type GatewayOptions } from '@milena/cli-runtime';
import type { Command } from 'commander';

/** `milena whoami`. */
export function addWhoami(program: Command): void {
  adminCommand(program, {
    name: 'whoami',
    description: 'Show your principal and the operations that it may perform',
    methods: ['UserService/GetCaller'],
    examples: [['Check the credentials of a client', 'milena whoami --command-config alice.properties']],
  }).action(async (options: GatewayOptions) => (await import('./whoami.js')).whoami(options));
}
