import type { MetadataRecord } from '@milena/metadata';
import type { Uuid } from '@milena/model';

/** What records are selected by: a topic, a partition, a broker, a znode, or a resource's configuration or one key. */
export type HistorySubject =
  | { readonly kind: 'topic'; readonly topic: string }
  | { readonly kind: 'partition'; readonly topic: string; readonly partition: number }
  | { readonly kind: 'broker'; readonly id: number }
  | { readonly kind: 'znode'; readonly path: string }
  | { readonly kind: 'config'; readonly resource: 'TOPIC' | 'BROKER'; readonly name: string; readonly key?: string };

/** Returns the name of a topic by its id; undefined if it is not known. */
export type TopicNameOf = (topicId: Uuid) => string | undefined;

/** The name of the topic that a record is about; undefined if there is none, or if the name is not known. */
export function topicOf(record: MetadataRecord, nameOf: TopicNameOf): string | undefined {
  if (record.type === 'TopicRecord') return record.name;
  if (record.type === 'ClearElrRecord') return record.topicName;
  if (record.type === 'ConfigRecord') return record.resourceType === 'TOPIC' ? record.resourceName : undefined;
  if (record.type === 'BalanceMoveRecord') return nameOf(record.move.topicId);
  return 'topicId' in record ? nameOf(record.topicId) : undefined;
}

/** Whether a record changes a subject. */
export function isAbout(record: MetadataRecord, subject: HistorySubject, nameOf: TopicNameOf): boolean {
  switch (subject.kind) {
    case 'topic':
    case 'partition':
      if (record.type === 'ClearElrRecord' && record.topicName === undefined) return true;
      if (topicOf(record, nameOf) !== subject.topic) return false;
      if (subject.kind === 'topic') return true;
      if (record.type === 'BalanceMoveRecord') return record.move.partition === subject.partition;
      return 'partitionId' in record ? record.partitionId === subject.partition : record.type !== 'ConfigRecord';
    case 'broker':
      return brokerOf(record) === subject.id;
    case 'znode':
      return znodePaths(record).includes(subject.path);
    case 'config':
      return (
        record.type === 'ConfigRecord' &&
        record.resourceType === subject.resource &&
        record.resourceName === subject.name &&
        (subject.key === undefined || record.name === subject.key)
      );
  }
}

/** The id of the broker whose state a record changes. */
export function brokerOf(record: MetadataRecord): number | undefined {
  return 'brokerId' in record && record.type !== 'ProducerIdsRecord' ? record.brokerId : undefined;
}

/** The paths of the znodes that a record names. */
export function znodePaths(record: MetadataRecord): readonly string[] {
  if (record.type === 'ZnodeRecord') return [record.path];
  return record.type === 'ZnodeTransactionRecord' ? record.changes.map(({ path }) => path) : [];
}
