import { Comparison } from '../side-by-side/comparison.mjs';
import { AskedZookeeper } from './asked-zookeeper.mjs';

/** The comparison of case `differential/zookeeper-protocol`, between Apache ZooKeeper and Milena's shim. */
export const comparison = new Comparison({
  folder: import.meta.dirname,
  reference: 'ZooKeeper',
  open: (address, run) => new AskedZookeeper(address, run),
});
