// The kinds of cluster that the same case runs over: `startCluster` for each, which takes the same options.
import { startCluster, type ClusterOptions } from './cluster.ts';
import type { Prerequisite } from './prerequisites.ts';
import { startSecuredCluster } from './secured/secured-cluster.ts';
import { startShims, startZookeeperMode } from './zookeeper-mode.ts';

export const clusterKinds = {
  quorum: startCluster,
  secured: startSecuredCluster,
  'apache-zookeeper': startZookeeperMode,
  'milena-zookeeper': (options?: ClusterOptions) => startZookeeperMode({ ...options, startZookeeper: startShims }),
};

export type ClusterKind = keyof typeof clusterKinds;

/** The additional prerequisites of each kind of cluster. */
export const needsOfKind: Record<ClusterKind, readonly Prerequisite[]> = {
  quorum: [],
  secured: ['kcat'],
  'apache-zookeeper': ['zookeeperTools'],
  'milena-zookeeper': [],
};

/** `clusterKinds` of a case that runs without security in KRaft mode and in ZooKeeper mode. */
export const PLAINTEXT_KINDS: readonly ClusterKind[] = ['quorum', 'apache-zookeeper', 'milena-zookeeper'];
