// The kinds of cluster that the same case runs over: `startCluster` for each, which takes the same options.
import { startCluster } from './cluster.mjs';
import { startShims, startZookeeperMode } from './zookeeper-mode.mjs';

export const clusterKinds = {
  quorum: startCluster,
  'apache-zookeeper': startZookeeperMode,
  'milena-zookeeper': (options) => startZookeeperMode({ ...options, startZookeeper: startShims }),
};

/** The additional prerequisites of each kind of cluster. */
export const needsOfKind = { quorum: [], 'apache-zookeeper': ['zookeeperTools'], 'milena-zookeeper': [] };

/** `clusterKinds` of a case that runs on every kind. The gate runs the first, or the case's `gateClusterKinds`. */
export const ANY_KIND = Object.keys(clusterKinds);
