import {
  adminCommand,
  durationMs,
  resourceId,
  resourceIds,
  timeoutOption,
  type GatewayOptions,
  type MilenaCommand,
} from '@milena/cli-runtime';
import { Option } from 'commander';
import { addLinkOptions } from './link-options';

const links = () => import('./link-commands.js');
const states = () => import('./state-commands.js');

/** `milena mirror`. */
export function addMirror(program: MilenaCommand): void {
  const mirror = program.command('mirror').description('Mirror the topics of another cluster, with the same offsets');
  addLinkChanges(mirror);
  addReads(mirror);
  addStateChanges(mirror);
  addCutover(mirror);
}

function linkCommand(mirror: MilenaCommand, name: string, description: string): MilenaCommand {
  return adminCommand(mirror, name, description).argument('<link>', 'Link name', resourceId('mirrorLinks'));
}

function topicsCommand(mirror: MilenaCommand, name: string, description: string): MilenaCommand {
  const topic = 'Mirror topic (default: the whole link); repeatable';
  return linkCommand(mirror, name, description).option('--topic <topic>', topic, resourceIds('topics'), []);
}

function acceptOption(): Option {
  return new Option('--accept <code>', 'Continue despite this finding of the preflight check; repeatable')
    .argParser((code, before: readonly string[]) => [...before, code])
    .default([]);
}

function addLinkChanges(mirror: MilenaCommand): void {
  const create = linkCommand(mirror, 'create', 'Create a link to a source cluster, and start to mirror its topics')
    .example('Mirror all topics and groups', "milena mirror create prod --source kafka-1:9092 --topics '.*'")
    .example(
      'Connect with TLS and SASL',
      "milena mirror create prod --source kafka-1:9093 --source-config client.properties --topics 'orders.*'",
    );
  addLinkOptions(create, 'create')
    .addOption(acceptOption())
    .option('--dry-run', 'Run the preflight check and list the selected topics without creating anything', false)
    .action(async (link: string, options) => (await links()).createLink(link, options));
  const update = linkCommand(
    mirror,
    'update',
    'Change the settings of a link; a list of patterns replaces the old list',
  )
    .example('Limit the rate', 'milena mirror update prod --rate-limit 50MiB')
    .example('Rotate the credentials', 'milena mirror update prod --source-config client.properties');
  addLinkOptions(update, 'update')
    .option('--dry-run', 'Validate the change without making it', false)
    .action(async (link: string, options) => (await links()).updateLink(link, options));
  linkCommand(mirror, 'delete', 'Delete a link that has no read-only topics; its topics remain')
    .example('Delete a link after its promotion', 'milena mirror delete prod')
    .option('--dry-run', 'Check that the link can be deleted', false)
    .action(async (link: string, options) => (await links()).deleteLink(link, options));
}

function addReads(mirror: MilenaCommand): void {
  const reads = () => import('./describe-links.js');
  adminCommand(mirror, 'list', 'List the links with their state and lag')
    .example('List the links', 'milena mirror list')
    .action(async (options: GatewayOptions) => (await reads()).listLinks(options));
  topicsCommand(mirror, 'describe', 'Show a link, and the state, lag and errors of its topics')
    .example('Show a link', 'milena mirror describe prod')
    .example('Show the partitions of one topic', 'milena mirror describe prod --topic orders --partitions')
    .option('--partitions', 'Also show every partition', false)
    .action(async (link: string, options) => (await reads()).describeLink(link, options));
  topicsCommand(
    mirror,
    'verify',
    'Compare batches and group offsets with the source; exit code 4 on a difference, 5 if incomplete',
  )
    .example('Verify a link', 'milena mirror verify prod')
    .action(async (link: string, options) => (await import('./verify-mirror.js')).verifyMirror(link, options));
}

function addStateChanges(mirror: MilenaCommand): void {
  topicsCommand(mirror, 'pause', 'Stop mirroring until milena mirror resume')
    .example('Pause one topic', 'milena mirror pause prod --topic orders')
    .option('--dry-run', 'Validate the change without making it', false)
    .action(async (link: string, options) => (await states()).pause(link, options));
  topicsCommand(mirror, 'resume', 'Resume paused topics and stopped partitions, and cancel a promotion')
    .example('Resume a link', 'milena mirror resume prod')
    .example('Follow a truncation of the source', 'milena mirror resume prod --topic orders --truncate')
    .option('--truncate', 'Delete the mirrored records that the source no longer has; this cannot be undone', false)
    .option(
      '--accept-missed-tombstones',
      'Continue although deleted keys and aborted records may remain; this cannot be undone',
      false,
    )
    .option('--dry-run', 'Show what would be resumed and deleted', false)
    .action(async (link: string, options) => (await states()).resume(link, options));
}

function addCutover(mirror: MilenaCommand): void {
  topicsCommand(mirror, 'promote', 'Make mirror topics writable once the source is idle and everything is mirrored')
    .example('Check a link while the applications still run', 'milena mirror promote prod --dry-run')
    .example('Promote a link, after stopping the producers of the source', 'milena mirror promote prod')
    .example('Start the promotion of one topic', 'milena mirror promote prod --topic orders --no-wait')
    .option('--idle <duration>', 'Time without writes after which the source counts as idle (default: 5s)', durationMs)
    .addOption(timeoutOption('Stop waiting after this time; the promotion continues', 600_000))
    .option('--no-wait', 'Return as soon as the promotion has started')
    .addOption(acceptOption())
    .option('--dry-run', 'Run the preflight check without starting the promotion', false)
    .action(async (link: string, options) => (await import('./promote.js')).promote(link, options));
  topicsCommand(mirror, 'failover', 'Make mirror topics writable now, without the source; this cannot be undone')
    .example('See what would be lost', 'milena mirror failover prod --dry-run')
    .example('Replace a lost cluster', 'milena mirror failover prod')
    .option('--dry-run', 'Show the last known lag without changing anything', false)
    .action(async (link: string, options) => (await states()).failover(link, options));
}
