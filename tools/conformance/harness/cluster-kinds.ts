// The kinds of cluster that the same case runs over: `startCluster` for each, which takes the same options.
import { startCluster } from './cluster.ts';
import { startSecuredCluster } from './secured/secured-cluster.ts';
import { startShims, startZookeeperMode } from './zookeeper-mode.ts';

export const clusterKinds = {
  quorum: startCluster,
  secured: startSecuredCluster,
  'apache-zookeeper': startZookeeperMode,
  'milena-zookeeper': (options) => startZookeeperMode({ ...options, startZookeeper: startShims }),
};

/** The additional prerequisites of each kind of cluster. */
export const needsOfKind = {
  quorum: [],
  secured: ['kcat'],
  'apache-zookeeper': ['zookeeperTools'],
  'milena-zookeeper': [],
};

/** `clusterKinds` of a case that runs without security in KRaft mode and in ZooKeeper mode. */
export const PLAINTEXT_KINDS = ['quorum', 'apache-zookeeper', 'milena-zookeeper'];
