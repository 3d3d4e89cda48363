import { BROKERS_PATH, CONTROLLER_EPOCH_PATH, CONTROLLER_PATH } from '@milena/zookeeper-controller';

/** A topic name and a partition index. */
export interface NamedPartition {
  readonly topic: string;
  readonly partition: number;
}

const TOPIC = /^\/brokers\/topics\/([^/]+)$/;
const STATE = /^\/brokers\/topics\/([^/]+)\/partitions\/(\d+)\/state$/;

/** Returns the topic name if `path`, relative to the chroot, is a topic's assignment znode. */
export function topicAt(path: string): string | undefined {
  return TOPIC.exec(path)?.[1];
}

/** Returns the partition if `path`, relative to the chroot, is a partition state znode. */
export function partitionAt(path: string): NamedPartition | undefined {
  const [, topic, partition] = STATE.exec(path) ?? [];
  return topic === undefined ? undefined : { topic, partition: Number(partition) };
}

/** Whether only the active controller may write the znode at `path`, relative to the chroot. */
export function isControllerOwned(path: string): boolean {
  return path !== CONTROLLER_PATH && path !== CONTROLLER_EPOCH_PATH && !path.startsWith(`${BROKERS_PATH}/`);
}
