import { adminCommand, commandGroup, type GatewayOptions } from '@milena/cli-runtime';
import type { Command } from 'commander';
import type { HealthOptions } from './cluster-health';

/** `milena cluster`. */
export function addClusterCommands(program: Command): void {
  const cluster = commandGroup(program, 'cluster', 'Describe, check and balance the cluster');
  adminCommand(cluster, {
    name: 'health',
    description: 'Show what is wrong and what to do; exit code 0 if healthy, 4 if degraded, 5 if unavailable',
    methods: ['ClusterService/GetClusterHealth', 'ClusterService/WatchClusterHealth'],
    examples: [
      ['Check the cluster', 'milena cluster health'],
      ['Print a report whenever the health changes', 'milena cluster health --watch'],
    ],
  })
    .option('--watch', 'Keep running, and print each report that differs from the one before')
    .action(async (options: HealthOptions) => (await import('./cluster-health.js')).clusterHealth(options));
  adminCommand(cluster, {
    name: 'describe',
    description: 'Show the cluster id, the active controller, and the numbers of brokers, topics and partitions',
    methods: ['ClusterService/GetCluster'],
    examples: [['Describe a remote cluster', 'milena cluster describe --admin-server gateway-1:9644']],
  }).action(async (options: GatewayOptions) => (await import('./describe-cluster.js')).describeCluster(options));
}
