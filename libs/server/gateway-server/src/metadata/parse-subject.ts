import type { HistorySubject } from '@milena/metadata-history';
import { success, type Result } from '@milena/model';
import { isZnodePath } from '@milena/zookeeper';
import { invalidField } from '../requests/invalid-field';

const TOPIC = /^topics\/([^/]+)(?:\/partitions\/(\d{1,9}))?$/;
const BROKER = /^brokers\/(\d{1,10})$/;
const CONFIG = /^(?:topics\/([^/]+)|brokers\/(?:(\d{1,10})|default))\/configs(?:\/([^/]+))?$/;

/** Parses the `resource` field of a MetadataService request. */
export function parseSubject(text: string): Result<HistorySubject> {
  const path = text.slice('znodes'.length);
  if (text.startsWith('znodes/') && isZnodePath(path)) return success({ kind: 'znode', path });
  const [, topic, partition] = TOPIC.exec(text) ?? [];
  if (topic !== undefined)
    return success(
      partition === undefined ? { kind: 'topic', topic } : { kind: 'partition', topic, partition: Number(partition) },
    );
  const [, id] = BROKER.exec(text) ?? [];
  if (id !== undefined) return success({ kind: 'broker', id: Number(id) });
  const [config, topicName, brokerId = '', key] = CONFIG.exec(text) ?? [];
  if (config !== undefined) {
    const resource = topicName === undefined ? 'BROKER' : 'TOPIC';
    return success({ kind: 'config', resource, name: topicName ?? brokerId, ...(key === undefined ? {} : { key }) });
  }
  return invalidField(
    'resource',
    'must be topics/<topic>, topics/<topic>/partitions/<index>, topics/<topic>/configs[/<key>], brokers/<id>, ' +
      'brokers/<id>/configs[/<key>], brokers/default/configs[/<key>] or znodes/<path>',
  );
}
