import { isZnodePath } from '@milena/zookeeper';
import type { HistorySubject } from './history-subject';

const TOPIC = /^topics\/([^/]+)(?:\/partitions\/(\d{1,9}))?$/;
const BROKER = /^brokers\/(\d{1,10})$/;
const CONFIG = /^(?:topics\/([^/]+)|brokers\/(?:(\d{1,10})|default))\/configs(?:\/([^/]+))?$/;

/** Parses a resource name of the admin API, such as `topics/orders/partitions/0`; undefined for any other text. */
export function subjectOfResourceName(text: string): HistorySubject | undefined {
  const path = text.slice('znodes'.length);
  if (text.startsWith('znodes/') && isZnodePath(path)) return { kind: 'znode', path };
  const [, topic, partition] = TOPIC.exec(text) ?? [];
  if (topic !== undefined)
    return partition === undefined
      ? { kind: 'topic', topic }
      : { kind: 'partition', topic, partition: Number(partition) };
  const [, id] = BROKER.exec(text) ?? [];
  if (id !== undefined) return { kind: 'broker', id: Number(id) };
  const [config, topicName, brokerId = '', key] = CONFIG.exec(text) ?? [];
  if (config === undefined) return undefined;
  const resource = topicName === undefined ? 'BROKER' : 'TOPIC';
  return { kind: 'config', resource, name: topicName ?? brokerId, ...(key === undefined ? {} : { key }) };
}
