import { clusterCommand, repeated } from '@milena/cli-runtime';
import { Argument, type Command } from 'commander';
import type { ConfigGetOptions, ConfigResource, ConfigSetOptions } from './config-commands';

/** `milena config`. */
export function addConfig(program: Command): void {
  const config = program
    .command('config')
    .description('Show and change the configuration of topics, brokers and groups');
  const resource = () => new Argument('<resource>', 'Resource type').choices(['topic', 'broker', 'group']);
  const commands = () => import('./config-commands.js');
  clusterCommand(config, 'get', 'Show config values and their sources')
    .addArgument(resource())
    .argument('<name>', 'Topic name, group id, broker id, or "default" for the defaults of all brokers')
    .argument('[key...]', 'Config keys (default: all keys)')
    .option('--changed', 'Show only keys that override the built-in default')
    .action(async (kind: ConfigResource, name: string, keys: string[], options: ConfigGetOptions) =>
      (await commands()).getConfig(kind, name, keys, options),
    );
  clusterCommand(config, 'set', 'Set or delete config keys; other keys are not changed')
    .addArgument(resource())
    .argument('<name>', 'Topic name, group id, broker id, or "default" for the defaults of all brokers')
    .argument('[key=value...]', 'Config values to set')
    .option('--delete <key>', 'Reset a key to its default; repeatable', repeated, [])
    .option('--dry-run', 'Validate the change without applying it')
    .action(async (kind: ConfigResource, name: string, settings: string[], options: ConfigSetOptions) =>
      (await commands()).setConfig(kind, name, settings, options),
    );
}
