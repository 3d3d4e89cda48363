import { resolve } from 'node:path';
import { count, countOrNone, repeated, type MilenaCommand, type ProgramContext } from '@milena/cli-runtime';
import { Option } from 'commander';
import { sinceOption, sourceConfigOption, topicsOption } from '../commands/mirror/link-options';
import { DEV_DATA } from './dev-directories';
import type { DevOptions } from './dev-options';

/** `milena dev`. */
export function addDev(program: MilenaCommand, { environment }: ProgramContext): void {
  program
    .command('dev')
    .description('Run a local development cluster')
    .example('Start a cluster with example topics and traffic', 'milena dev --demo')
    .example('Start with the topics, records and schemas of a file', 'milena dev --seed topics.yaml')
    .example('Let containers connect', 'milena dev --listen 0.0.0.0 --advertise host.docker.internal')
    .example('Try tiered storage', 'milena dev --tiered')
    .example('Copy the last hour of remote topics', "milena dev --mirror kafka-1:9092 --topics 'orders.*' --since 1h")
    .example('Start three controllers and three brokers', 'milena dev --controllers 3 --brokers 3 --data .milena/three')
    .option(
      '--controllers <n>',
      'Number of controllers; if any count is above 1, each service runs in its own process',
      count,
      1,
    )
    .option('--brokers <n>', 'Number of brokers', count, 1)
    .option('--gateways <n>', 'Number of admin gateways', countOrNone, 1)
    .option('--shims <n>', 'Number of ZooKeeper shims', countOrNone, 1)
    .option('--registries <n>', 'Number of schema registries', countOrNone, 1)
    .option('--data <directory>', 'Data directory; with --secure, the default ends in -secure', DEV_DATA)
    .option('--any-port', 'Listen on free ports instead of the default ports', false)
    .option('--listen <address>', 'Address on which the listeners for clients listen (default: 127.0.0.1)')
    .option(
      '--advertise <host>',
      "Host that brokers advertise (default: that address, or this machine's name for 0.0.0.0)",
    )
    .option('--seed <file>', 'Create the topics, records and schemas of a seed file of milena-kafka')
    .option('--demo', 'Create example topics with traffic and two consumer groups, one of which lags', false)
    .option('--tiered', 'Enable tiered storage, with the subdirectory remote of the data directory as the store', false)
    .option('--mirror <host:port>', 'Mirror the --topics of the cluster with these brokers, through the link dev')
    .addOption(topicsOption())
    .addOption(sinceOption())
    .addOption(sourceConfigOption())
    .addOption(
      new Option('--secure', 'Enable TLS, authentication, ACLs and the audit log on all listeners').conflicts('demo'),
    )
    .option(
      '--set <key=value>',
      'Set a config key on every node, or for a listener on the nodes that have it; repeatable',
      repeated,
      [],
    )
    .option('--json', 'Print one JSON line to stdout when ready instead of the banner, and info logs to stderr', false)
    .action(async (options: DevOptions, command: MilenaCommand) => {
      const { runDev } = await import('./dev-command.js');
      const isApart = options.secure === true && command.getOptionValueSource('data') === 'default';
      const seed = await (await import('./load-seed.js')).loadSeed(options.seed);
      const brokers = (command.getOptionValueSource('brokers') === 'default' && seed.brokers) || options.brokers;
      const data = resolve(isApart ? `${options.data}-secure` : options.data);
      runDev({ ...options, brokers, data }, seed, environment);
    });
  program
    .command('demo-traffic', { hidden: true })
    .requiredOption('--bootstrap-server <host:port>', 'Brokers of the development cluster')
    .action(async ({ bootstrapServer }: { bootstrapServer: string }) =>
      (await import('../demo/demo-traffic.js')).runDemoTraffic(bootstrapServer),
    );
}
