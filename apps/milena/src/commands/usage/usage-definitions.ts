import { adminCommand, commandGroup, nodeId, type GatewayOptions } from '@milena/cli-runtime';
import type { Command } from 'commander';
import { addListOptions, type ListOptions } from '../list-options';

/** `milena broker log-dirs`, `milena broker throughput`, `milena topic sizes` and `milena group lag`. */
export function addUsageCommands(program: Command): void {
  const commands = () => import('./usage-commands.js');
  const logDirs = adminCommand(commandGroup(program, 'broker'), {
    name: 'log-dirs',
    description: 'List log directories with their state and free space',
    methods: ['BrokerService/ListLogDirectories'],
    examples: [['Show the fullest disks first', 'milena broker log-dirs --order-by free_bytes']],
  }).argument('[broker]', 'Broker id (default: all brokers)', nodeId);
  addListOptions(
    logDirs,
    'broker_id, path, offline, cordoned, total_bytes, free_bytes, size_bytes, replica_count',
  ).action(async (id: number | undefined, options: ListOptions) => (await commands()).listLogDirectories(id, options));
  adminCommand(commandGroup(program, 'broker'), {
    name: 'throughput',
    description: 'Show the bytes and records per second that clients produce to and consume from each broker',
    methods: ['ClusterService/GetThroughput'],
    examples: [['Show the rates of the last 5 seconds', 'milena broker throughput']],
  }).action(async (options: GatewayOptions) => (await commands()).showThroughput(options));
  const sizes = adminCommand(commandGroup(program, 'topic'), {
    name: 'sizes',
    description: 'List topics, including internal topics, with their size on disk',
    methods: ['TopicService/ListTopics'],
    examples: [['Show the ten largest topics', "milena topic sizes --order-by 'size_bytes desc' --limit 10"]],
  });
  addListOptions(sizes, 'name, partition_count, replication_factor, internal, size_bytes, disk_bytes').action(
    async (options: ListOptions) => (await commands()).listTopicSizes(options),
  );
  const lag = adminCommand(commandGroup(program, 'group'), {
    name: 'lag',
    description: 'List consumer, share and streams groups with their total lag',
    methods: ['GroupService/ListGroups'],
    examples: [['Show the groups that are behind', "milena group lag --filter 'lag > 1000' --order-by 'lag desc'"]],
  });
  addListOptions(lag, 'group_id, type, state, protocol_type, coordinator, lag').action(async (options: ListOptions) =>
    (await commands()).listGroupLag(options),
  );
}
