import { clusterCommand, count, nodeId, nonNegativeInteger, repeated } from '@milena/cli-runtime';
import type { ClusterOptions } from '@milena/cli-runtime/kafka';
import { Argument, Option, type Command } from 'commander';
import type { ConfigGetOptions, ConfigResource, ConfigSetOptions } from '../commands/config-commands';
import type { ElectLeaderOptions } from '../commands/elect-leader';
import type { FeatureChangeOptions } from '../commands/feature-commands';
import type { ResetOffsetsOptions } from '../commands/group-offsets';
import type { ReassignOptions } from '../commands/reassign-commands';
import type { RestartCheckOptions } from '../commands/restart-check';
import type { CreateOptions } from '../commands/topic-commands';

/** The former name of `--dry-run`, which existing scripts use. */
const validateOnly = (): Option => new Option('--validate-only', 'Same as --dry-run').implies({ dryRun: true });

/** `milena topic`. */
export function addTopic(program: Command): void {
  const topic = program.command('topic').description('Manage topics, partitions and replica assignments');
  const commands = () => import('../commands/topic-commands.js');
  clusterCommand(topic, 'create', 'Create a topic')
    .argument('<name>', 'Name of the new topic')
    .option('--partitions <n>', "Number of partitions (default: the broker's num.partitions)", count)
    .option(
      '--replication-factor <n>',
      "Replicas per partition (default: the broker's default.replication.factor)",
      count,
    )
    .option('--config <key=value>', 'Topic config; repeatable', repeated, [])
    .option('--if-not-exists', 'Succeed if the topic already exists')
    .action(async (name: string, options: CreateOptions) => (await commands()).createTopic(name, options));
  clusterCommand(topic, 'list', 'List topics').action(async (options: ClusterOptions) =>
    (await commands()).listTopics(options),
  );
  clusterCommand(topic, 'describe', 'Show the leader, replicas and ISR of each partition')
    .argument('<topic...>', 'Topic names')
    .action(async (names: string[], options: ClusterOptions) => (await commands()).describeTopics(names, options));
  clusterCommand(topic, 'add-partitions', 'Increase the partition count of a topic')
    .argument('<topic>', 'Topic name')
    .requiredOption('--total <n>', 'New total number of partitions', count)
    .action(async (name: string, options: ClusterOptions & { total: number }) =>
      (await commands()).addPartitions(name, options),
    );
  addPlacement(topic);
  clusterCommand(topic, 'delete', 'Delete topics and all their records')
    .argument('<topic...>', 'Topic names')
    .action(async (names: string[], options: ClusterOptions) => (await commands()).removeTopics(names, options));
}

function addPlacement(topic: Command): void {
  const reassigning = () => import('../commands/reassign-commands.js');
  clusterCommand(topic, 'reassign', 'Start or cancel a partition reassignment')
    .argument('<topic>', 'Topic name')
    .argument(
      '[partition=brokers...]',
      'New replicas, preferred leader first, such as 0=1,2,3; with --cancel, partition numbers',
    )
    .option('--cancel', 'Cancel the reassignments of the given partitions, or of the whole topic')
    .option('--keep-replication-factor', 'Reject a reassignment that changes the replication factor')
    .addOption(
      new Option('--throttle <bytes>', "Bytes per second and broker for the topic's reassignments, until they end")
        .argParser(nonNegativeInteger)
        .conflicts('cancel'),
    )
    .option('--wait', "Wait until the topic's reassignments have completed")
    .action(async (name: string, words: string[], options: ReassignOptions) =>
      (await reassigning()).reassignTopic(name, words, options),
    );
  clusterCommand(topic, 'reassignments', 'List partition reassignments in progress')
    .argument('[topic...]', 'Topic names (default: all topics)')
    .action(async (names: string[], options: ClusterOptions) =>
      (await reassigning()).listReassignments(names, options),
    );
  clusterCommand(topic, 'elect-leader', 'Run a preferred or unclean leader election')
    .argument('[topic]', 'Topic name (default: all topics)')
    .option('--partition <n>', 'Partition number (default: all partitions); repeatable', repeated, [])
    .option('--unclean', 'Elect the replica with the longest log for each offline partition; records may be lost')
    .action(async (name: string | undefined, options: ElectLeaderOptions) =>
      (await import('../commands/elect-leader.js')).electLeader(name, options),
    );
}

/** `milena features`. */
export function addFeatures(program: Command): void {
  const features = program.command('features').description('Manage feature levels, such as metadata.version');
  const commands = () => import('../commands/feature-commands.js');
  clusterCommand(features, 'describe', 'Show the finalized and supported feature levels').action(
    async (options: ClusterOptions) => (await commands()).describeFeatures(options),
  );
  clusterCommand(features, 'upgrade', 'Upgrade feature levels atomically')
    .argument('<feature=level...>', 'Features and their new levels')
    .option('--dry-run', 'Validate the change without applying it')
    .addOption(validateOnly())
    .action(async (words: string[], options: FeatureChangeOptions) =>
      (await commands()).changeFeatures('upgrade', words, options),
    );
  clusterCommand(features, 'downgrade', 'Downgrade feature levels atomically')
    .argument('<feature=level...>', 'Features and their new levels; level 0 disables a feature')
    .option('--unsafe', 'Allow a downgrade that loses metadata')
    .option('--dry-run', 'Validate the change without applying it')
    .addOption(validateOnly())
    .action(async (words: string[], options: FeatureChangeOptions) =>
      (await commands()).changeFeatures('downgrade', words, options),
    );
}

/** `milena group`. */
export function addGroup(program: Command): void {
  const group = program.command('group').description('Manage consumer groups and their committed offsets');
  clusterCommand(group, 'list', 'List groups').action(async (options: ClusterOptions) =>
    (await import('../commands/group-list.js')).listGroupsCommand(options),
  );
  clusterCommand(group, 'describe', 'Show members, assignments, committed offsets and lag')
    .argument('<group...>', 'Group ids')
    .action(async (ids: string[], options: ClusterOptions) =>
      (await import('../commands/group-describe.js')).describeGroupsCommand(ids, options),
    );
  clusterCommand(group, 'delete', 'Delete inactive groups and their committed offsets')
    .argument('<group...>', 'Group ids')
    .action(async (ids: string[], options: ClusterOptions) =>
      (await import('../commands/group-delete.js')).deleteGroupsCommand(ids, options),
    );
  const offsets = () => import('../commands/group-offsets.js');
  const ofOffsets = (name: string, description: string) =>
    clusterCommand(group, name, description)
      .argument('<group>', 'Group id')
      .argument('<topic>', 'Topic name')
      .argument('[partition...]', 'Partition numbers (default: all partitions)');
  ofOffsets('reset-offsets', 'Reset the committed offsets of an inactive consumer group')
    .requiredOption('--to <position>', 'New position: start, end, an offset, or a time such as 2026-01-31T12:00:00Z')
    .option('--dry-run', 'Print the new offsets without committing them')
    .action(async (groupId: string, topic: string, partitions: string[], options: ResetOffsetsOptions) =>
      (await offsets()).resetOffsets({ groupId, topic, partitions }, options),
    );
  ofOffsets('delete-offsets', 'Delete the committed offsets of a topic that the group no longer subscribes to').action(
    async (groupId: string, topic: string, partitions: string[], options: ClusterOptions) =>
      (await offsets()).deleteOffsets({ groupId, topic, partitions }, options),
  );
}

/** `milena broker`. */
export function addBroker(program: Command): void {
  const broker = program.command('broker').description('List and describe brokers, and check whether a node may stop');
  const commands = () => import('../commands/broker-commands.js');
  clusterCommand(broker, 'list', 'List brokers with their state, replica counts and disk state').action(
    async (options: ClusterOptions) => (await commands()).listBrokers(options),
  );
  clusterCommand(broker, 'describe', 'Show the details of brokers')
    .argument('<broker...>', 'Broker ids')
    .action(async (ids: string[], options: ClusterOptions) => (await commands()).describeBrokers(ids, options));
  clusterCommand(broker, 'restart-check', 'Check whether a broker or controller may stop now; exit code 0 if it may')
    .argument('<node>', 'Node id of a broker or controller', nodeId)
    .option('--wait', 'Repeat the check until the node may stop')
    .option('--timeout <seconds>', 'How long --wait repeats the check', nonNegativeInteger, 300)
    .option('--strict', 'Also fail if a partition or the quorum can never spare the node')
    .action(async (id: number, options: RestartCheckOptions) =>
      (await import('../commands/restart-check.js')).checkRestart(id, options),
    );
}

/** `milena config`. */
export function addConfig(program: Command): void {
  const config = program
    .command('config')
    .description('Show and change the configuration of topics, brokers and groups');
  const resource = () => new Argument('<resource>', 'Resource type').choices(['topic', 'broker', 'group']);
  const commands = () => import('../commands/config-commands.js');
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
    .addOption(validateOnly())
    .action(async (kind: ConfigResource, name: string, settings: string[], options: ConfigSetOptions) =>
      (await commands()).setConfig(kind, name, settings, options),
    );
}
