import { Comparison } from '../comparison.ts';
import { RecordingZookeeperClient } from './recording-zookeeper-client.ts';

/** The comparison of case `differential/zookeeper-protocol`, between Apache ZooKeeper and Milena's shim. */
export const comparison = new Comparison({
  directory: import.meta.dirname,
  reference: 'ZooKeeper',
  open: (address: string, run: string) => new RecordingZookeeperClient(address, run),
});
