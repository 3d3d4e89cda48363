import {
  adminCommand,
  clusterCommand,
  count,
  type MilenaCommand,
  nonNegativeInteger,
  partitionIndex,
  pointInTime,
  repeated,
  repeatedIntegers,
  resourceId,
  resourceIds,
} from '@milena/cli-runtime';
import type { ClusterOptions } from '@milena/cli-runtime/kafka';
import { Option } from 'commander';
import { byteRate } from '../byte-rate';
import { addTopicRestore } from '../backup/backup-definitions';
import { addLimitOptions } from '../balancing/limit-options';
import { addListOptions, type ListOptions } from '../list-options';
import type { RebuildManifestOptions } from '../backup/store-repairs';
import type { DeleteRecordsOptions } from './delete-records';
import type { DiscardCorruptOptions } from './discard-corrupt';
import type { ElectLeaderOptions } from './elect-leader';
import type { ReassignOptions } from './reassign-commands';
import type { SearchOptions } from './search-records';
import type { ReplicationFactorOptions } from './set-replication-factor';
import type { CreateOptions } from './topic-commands';
import type { VerifyOptions } from './verify-topic';

/** `milena topic`. */
export function addTopic(program: MilenaCommand): void {
  const topic = program.command('topic').description('Manage topics, partitions and replica assignments');
  const commands = () => import('./topic-commands.js');
  clusterCommand(topic, 'create', 'Create a topic')
    .example('Create a replicated topic', 'milena topic create orders --partitions 6 --replication-factor 3')
    .example('Create a compacted topic', 'milena topic create customers --config cleanup.policy=compact')
    .example(
      'Create a tiered topic',
      'milena topic create events --config remote.storage.enable=true --config local.retention.ms=1h',
    )
    .argument('<name>', 'Name of the new topic', resourceId('topics'))
    .option('--partitions <n>', "Number of partitions (default: the broker's num.partitions)", count)
    .option(
      '--replication-factor <n>',
      "Replicas per partition (default: the broker's default.replication.factor)",
      count,
    )
    .option('--config <key=value>', 'Topic config, such as retention.ms=7d; repeatable', repeated, [])
    .option('--if-not-exists', 'Succeed if the topic already exists')
    .action(async (name: string, options: CreateOptions) => (await commands()).createTopic(name, options));
  clusterCommand(topic, 'list', 'List topics with their health')
    .example('List the topics of a remote cluster', 'milena topic list --bootstrap-server kafka-1:9092')
    .example('List the topics of the cluster in a profile', 'milena topic list --profile production')
    .option('--unhealthy', 'List only topics with a partition that is offline, under min ISR or under-replicated')
    .action(async (options: ClusterOptions & { unhealthy?: true }) => (await commands()).listTopics(options));
  clusterCommand(topic, 'describe', 'Show the leader, replicas, ISR and tiered storage of each partition')
    .example('Show the partitions of a topic', 'milena topic describe orders')
    .argument('<topic...>', 'Topic names', resourceIds('topics'))
    .action(async (names: string[], options: ClusterOptions) => (await commands()).describeTopics(names, options));
  clusterCommand(topic, 'add-partitions', 'Increase the partition count of a topic')
    .example('Grow a topic to 12 partitions', 'milena topic add-partitions orders --total 12')
    .argument('<topic>', 'Topic name', resourceId('topics'))
    .requiredOption('--total <n>', 'New total number of partitions', count)
    .action(async (name: string, options: ClusterOptions & { total: number }) =>
      (await commands()).addPartitions(name, options),
    );
  addPlacement(topic);
  clusterCommand(topic, 'delete', 'Delete topics and all their records')
    .example('Delete two topics', 'milena topic delete orders customers')
    .argument('<topic...>', 'Topic names', resourceIds('topics'))
    .action(async (names: string[], options: ClusterOptions) => (await commands()).removeTopics(names, options));
  addSizes(topic);
  addSetReplicationFactor(topic);
  addRecordCommands(topic);
  addVerification(topic);
  addTopicRestore(topic);
}

function addPlacement(topic: MilenaCommand): void {
  const reassigning = () => import('./reassign-commands.js');
  clusterCommand(topic, 'reassign', 'Start or cancel a partition reassignment')
    .example('Move partition 0 to brokers 2, 3 and 4, and wait', 'milena topic reassign orders 0=2,3,4 --wait')
    .example('Move it at 10 MB/s', 'milena topic reassign orders 0=2,3,4 --throttle 10000000')
    .example('Cancel the reassignment of partition 0', 'milena topic reassign orders 0 --cancel')
    .argument('<topic>', 'Topic name', resourceId('topics'))
    .argument(
      '[partition=brokers...]',
      'New replicas, preferred leader first, such as 0=1,2,3; with --cancel, partition numbers',
    )
    .option('--cancel', 'Cancel the reassignments of the given partitions, or of the whole topic')
    .option('--keep-replication-factor', 'Reject a reassignment that changes the replication factor')
    .addOption(
      new Option(
        '--throttle <bytes>',
        "Bytes per second and broker for the topic's reassignments, until they end, such as 50MiB",
      )
        .argParser(byteRate)
        .conflicts('cancel'),
    )
    .option('--wait', "Wait until the topic's reassignments have completed")
    .action(async (name: string, words: string[], options: ReassignOptions) =>
      (await reassigning()).reassignTopic(name, words, options),
    );
  clusterCommand(topic, 'reassignments', 'List partition reassignments in progress')
    .example('List the reassignments of all topics', 'milena topic reassignments')
    .argument('[topic...]', 'Topic names (default: all topics)', resourceIds('topics'))
    .action(async (names: string[], options: ClusterOptions) =>
      (await reassigning()).listReassignments(names, options),
    );
  clusterCommand(topic, 'elect-leader', 'Run a preferred or unclean leader election')
    .example('Move all leaders back to the preferred replicas', 'milena topic elect-leader')
    .example(
      'Bring a partition online, accepting data loss',
      'milena topic elect-leader orders --partition 0 --unclean',
    )
    .argument('[topic]', 'Topic name (default: all topics)', resourceId('topics'))
    .option('--partition <n>', 'Partition number (default: all partitions); repeatable', repeated, [])
    .option('--unclean', 'Elect the replica with the longest log for each offline partition; records may be lost')
    .action(async (name: string | undefined, options: ElectLeaderOptions) =>
      (await import('./elect-leader.js')).electLeader(name, options),
    );
}

function addSizes(topic: MilenaCommand): void {
  const sizes = adminCommand(topic, 'sizes', 'List topics, including internal topics, with their size on disk').example(
    'Show the ten largest topics',
    "milena topic sizes --order-by 'size_bytes desc' --limit 10",
  );
  addListOptions(sizes, 'name, partition_count, replication_factor, internal, size_bytes, disk_bytes').action(
    async (options: ListOptions) => (await import('./topic-sizes.js')).listTopicSizes(options),
  );
}

function addSetReplicationFactor(topic: MilenaCommand): void {
  const command = adminCommand(topic, 'set-replication-factor', 'Add or remove replicas of every partition of a topic')
    .example('Raise the replication factor to 3', 'milena topic set-replication-factor orders 3 --wait')
    .argument('<topic>', 'Topic name', resourceId('topics'))
    .argument('<factor>', 'New replication factor', count)
    .option('--wait', 'Show the progress until every partition has changed')
    .addOption(new Option('--dry-run', 'Show what would be copied and change nothing').conflicts('wait'));
  addLimitOptions(command).action(async (name: string, factor: number, options: ReplicationFactorOptions) =>
    (await import('./set-replication-factor.js')).setReplicationFactor(name, factor, options),
  );
}

function addRecordCommands(topic: MilenaCommand): void {
  adminCommand(topic, 'search', 'Find the records of a topic that contain a text')
    .example('Find a text in keys, values and headers', 'milena topic search orders customer-17')
    .example(
      'Search the keys of recent records',
      "milena topic search orders --key '^eu-' --regex --since 2026-01-31T12:00Z",
    )
    .argument('<topic>', 'Topic name', resourceId('topics'))
    .argument('[text]', 'Text to find in the key, the value or a header')
    .option('--key <text>', 'Text to find in the key')
    .option('--value <text>', 'Text to find in the value')
    .option('--header <text>', 'Text to find in a header, in the form name=value')
    .option('--regex', 'Treat the texts as RE2 regular expressions', false)
    .option('-p, --partition <n>', 'Partition to search (default: all partitions); repeatable', repeatedIntegers, [])
    .option('--since <time>', 'Start at this ISO 8601 time instead of the oldest record', pointInTime)
    .addOption(
      new Option('--newest <n>', 'Search only the last N offsets of each partition')
        .argParser(nonNegativeInteger)
        .conflicts('since'),
    )
    .option('--uncommitted', 'Also search the records of open and aborted transactions', false)
    .option('-n, --count <n>', 'Stop after this many matches', nonNegativeInteger, 100)
    .action(async (name: string, text: string | undefined, options: SearchOptions) =>
      (await import('./search-records.js')).searchRecords(name, text, options),
    );
  adminCommand(topic, 'delete-records', 'Delete the oldest records of a topic; this cannot be undone')
    .example(
      'Show what would be deleted',
      'milena topic delete-records orders --before-time 2026-01-31T12:00Z --dry-run',
    )
    .example(
      'Delete the start of one partition',
      'milena topic delete-records orders --partition 0 --before-offset 1000',
    )
    .argument('<topic>', 'Topic name', resourceId('topics'))
    .option('-p, --partition <n>', 'Partition (default: all partitions); repeatable', repeatedIntegers, [])
    .option('--before-offset <offset>', 'Delete the records before this offset; needs --partition', nonNegativeInteger)
    .option('--before-time <time>', 'Delete the records before this ISO 8601 time', pointInTime)
    .option('--all', 'Delete all records', false)
    .option('--dry-run', 'Show the new log start offsets without deleting anything', false)
    .action(async (name: string, options: DeleteRecordsOptions) =>
      (await import('./delete-records.js')).deleteRecords(name, options),
    );
}

function addVerification(topic: MilenaCommand): void {
  adminCommand(
    topic,
    'verify',
    'Check all replicas for corruption and compare them; exit code 4 on a problem, 5 if incomplete',
  )
    .example('Verify a topic', 'milena topic verify orders')
    .example('Verify one partition', 'milena topic verify orders --partition 3')
    .argument('<topic>', 'Topic name', resourceId('topics'))
    .option('-p, --partition <n>', 'Partition to verify (default: all partitions); repeatable', repeatedIntegers, [])
    .action(async (name: string, options: VerifyOptions) =>
      (await import('./verify-topic.js')).verifyTopic(name, options),
    );
  adminCommand(
    topic,
    'discard-corrupt',
    'Give up the corrupt records of a partition that no replica has intact; this cannot be undone',
  )
    .example('Show which offsets would be lost', 'milena topic discard-corrupt orders --partition 3 --dry-run')
    .example('Let a group coordinator load again', 'milena topic discard-corrupt __consumer_offsets --partition 12')
    .argument('<topic>', 'Topic name', resourceId('topics'))
    .requiredOption('-p, --partition <n>', 'Partition', partitionIndex)
    .option('--dry-run', 'Show which offsets would be lost without changing anything', false)
    .action(async (name: string, options: DiscardCorruptOptions) =>
      (await import('./discard-corrupt.js')).discardCorrupt(name, options),
    );
  adminCommand(
    topic,
    'rebuild-manifest',
    'Rebuild the lost manifests of a tiered topic from the segments in the object store',
  )
    .example(
      'Show which manifests are lost, and what a rebuild would give',
      'milena topic rebuild-manifest orders --dry-run',
    )
    .example('Rebuild the manifest of one partition', 'milena topic rebuild-manifest orders --partition 3')
    .argument('<topic>', 'Topic name', resourceId('topics'))
    .option('-p, --partition <n>', 'Partition (default: all)', partitionIndex)
    .option('--dry-run', 'Show the remote logs that a rebuild would give without changing anything', false)
    .action(async (name: string, options: RebuildManifestOptions) =>
      (await import('../backup/store-repairs.js')).rebuildManifest(name, options),
    );
}
