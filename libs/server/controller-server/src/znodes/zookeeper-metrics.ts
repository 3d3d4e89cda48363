import type { ZnodesImage } from '@milena/metadata';
import type { Meter } from '@milena/platform';
import type { QuorumController } from '../quorum-controller';

/** Registers the metrics of znodes, ZooKeeper sessions, session expirations and throttled calls. */
export function registerZookeeperMetrics(meter: Meter, controller: QuorumController): void {
  const { sessions, admission, sizeInBytesMax } = controller.zookeeper;
  const gauge = (name: string, help: string, read: (znodes: ZnodesImage) => number): void =>
    meter.gauge(`milena_zookeeper_${name}`, help, () => read(controller.committedImage.znodes));
  gauge('sessions', 'Number of ZooKeeper client sessions.', ({ sessionCount }) => sessionCount);
  gauge('znodes', 'Number of znodes stored in the metadata log.', ({ znodeCount }) => znodeCount);
  gauge('ephemerals', 'Number of ephemeral znodes.', ({ ephemeralCount }) => ephemeralCount);
  gauge('tree_bytes', 'Approximate size of all znodes in bytes.', ({ sizeInBytes }) => sizeInBytes);
  gauge('tree_bytes_max', 'Size limit of all znodes in bytes (zookeeper.tree.bytes.max).', () => sizeInBytesMax);
  const expired = 'milena_zookeeper_sessions_expired_total';
  meter.total(expired, 'ZooKeeper sessions that this node expired.', () => sessions.ended);
  const rejectedMetric = 'milena_zookeeper_calls_refused_total';
  meter.total(
    rejectedMetric,
    'Calls this node rejected because too many znode changes were in flight.',
    () => admission.throttledCalls,
  );
}
