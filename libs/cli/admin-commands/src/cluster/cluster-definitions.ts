import { adminCommand, commandGroup, type GatewayOptions } from '@milena/cli-runtime';
import type { Command } from 'commander';

/** `milena cluster`. */
export function addClusterCommands(program: Command): void {
  const cluster = commandGroup(program, 'cluster', 'Describe, check and balance the cluster');
  adminCommand(cluster, {
    name: 'describe',
    description: 'Show the cluster id, the active controller, and the numbers of brokers, topics and partitions',
    methods: ['ClusterService/GetCluster'],
    examples: [['Describe a remote cluster', 'milena cluster describe --admin-server gateway-1:9644']],
  }).action(async (options: GatewayOptions) => (await import('./describe-cluster.js')).describeCluster(options));
}
