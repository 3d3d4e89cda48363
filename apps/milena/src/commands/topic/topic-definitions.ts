import { clusterCommand, count, nonNegativeInteger, repeated } from '@milena/cli-runtime';
import type { ClusterOptions } from '@milena/cli-runtime/kafka';
import { Option, type Command } from 'commander';
import type { ElectLeaderOptions } from './elect-leader';
import type { ReassignOptions } from './reassign-commands';
import type { CreateOptions } from './topic-commands';

/** `milena topic`. */
export function addTopic(program: Command): void {
  const topic = program.command('topic').description('Manage topics, partitions and replica assignments');
  const commands = () => import('./topic-commands.js');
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
  const reassigning = () => import('./reassign-commands.js');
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
      (await import('./elect-leader.js')).electLeader(name, options),
    );
}
