import { clusterCommand, idIn, type MilenaCommand, repeated } from '@milena/cli-runtime';
import { Argument } from 'commander';
import type { ConfigGetOptions, ConfigResource, ConfigSetOptions } from './config-commands';

/** `milena config`. */
export function addConfig(program: MilenaCommand): void {
  const config = program
    .command('config')
    .description('Show and change the configuration of topics, brokers and groups');
  const resource = () => new Argument('<resource>', 'Resource type').choices(['topic', 'broker', 'group']);
  const commands = () => import('./config-commands.js');
  clusterCommand(config, 'get', 'Show config values and their sources')
    .example('Show the overridden keys of a topic', 'milena config get topic orders --changed')
    .example('Show one key of broker 1', 'milena config get broker 1 log.dirs')
    .addArgument(resource())
    .argument('<name>', 'Topic name, group id, broker id, or "default" for the defaults of all brokers')
    .argument('[key...]', 'Config keys (default: all keys)')
    .option('--changed', 'Show only keys that override the built-in default')
    .action(async (kind: ConfigResource, name: string, keys: string[], options: ConfigGetOptions) =>
      (await commands()).getConfig(kind, idIn(`${kind}s`, name), keys, options),
    );
  clusterCommand(config, 'set', 'Set or delete config keys; other keys are not changed')
    .example('Retain records for one day', 'milena config set topic orders retention.ms=86400000')
    .example('Restore the default retention', 'milena config set topic orders --delete retention.ms')
    .example('Change a default of all brokers', 'milena config set broker default log.retention.ms=86400000')
    .example(
      'Start a share group at the earliest offset',
      'milena config set group jobs share.auto.offset.reset=earliest',
    )
    .addArgument(resource())
    .argument('<name>', 'Topic name, group id, broker id, or "default" for the defaults of all brokers')
    .argument('[key=value...]', 'Config values to set; a duration or a size may have a unit, such as 7d or 1GiB')
    .option('--delete <key>', 'Reset a key to its default; repeatable', repeated, [])
    .option('--dry-run', 'Validate the change without applying it')
    .action(async (kind: ConfigResource, name: string, settings: string[], options: ConfigSetOptions) =>
      (await commands()).setConfig(kind, idIn(`${kind}s`, name), settings, options),
    );
}
