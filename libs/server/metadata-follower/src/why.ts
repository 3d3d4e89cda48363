import type { MetadataRecord } from '@milena/metadata';
import type { Uuid } from '@milena/model';
import type { HistoryRecord } from './metadata-history';
import { znodeChanges } from './znode-changes';

/** The subject to explain: a partition, a broker, a znode, or a resource's configuration or one of its keys. */
export type WhySubject =
  | { readonly kind: 'partition'; readonly topic: string; readonly partition: number }
  | { readonly kind: 'broker'; readonly id: number }
  | { readonly kind: 'znode'; readonly path: string }
  | { readonly kind: 'config'; readonly resource: 'TOPIC' | 'BROKER'; readonly name: string; readonly key?: string };

/** One record of an explanation: a change of the subject, or a cause that was written together with a change. */
export interface WhyLink extends HistoryRecord {
  readonly role: 'change' | 'cause';
}

/**
 * The records that led to the current state of a subject, in log order. For a partition, they start at the latest
 * creation of its topic. Causes are records in the same batch, or in adjacent batches of the same trace, about the
 * partition's brokers or about configuration that its elections depend on. `history` is read twice.
 */
export function why(subject: WhySubject, history: () => Iterable<HistoryRecord>): readonly WhyLink[] {
  const topicId = subject.kind === 'partition' ? newestTopicId(subject.topic, history()) : undefined;
  const isChange =
    subject.kind === 'znode'
      ? znodeChanges(subject.path)
      : (record: MetadataRecord | undefined) => changesSubject(record, subject, topicId);
  const chain: WhyLink[] = [];
  const brokers = new Set<number>();
  for (const group of groups(history())) {
    const changes = new Set(group.filter(({ record }) => isChange(record)));
    if (changes.size === 0) continue;
    for (const { record } of changes) for (const id of brokersOf(record)) brokers.add(id);
    for (const each of group) {
      if (changes.has(each)) chain.push({ ...each, role: 'change' });
      else if (explains(each.record, subject, brokers)) chain.push({ ...each, role: 'cause' });
    }
  }
  return subject.kind === 'partition' && !chain.some(namesPartition) ? [] : chain;
}

/** Whether a link changes the partition itself. Topic records alone do not show that the partition exists. */
function namesPartition({ record, role }: WhyLink): boolean {
  return role === 'change' && record !== undefined && 'partitionId' in record;
}

function newestTopicId(topic: string, history: Iterable<HistoryRecord>): Uuid | undefined {
  let topicId: Uuid | undefined;
  for (const { record } of history)
    if (record?.type === 'TopicRecord' && record.name === topic) topicId = record.topicId;
  return topicId;
}

/** Groups the records that were written together: one batch, plus directly following batches of the same trace. */
function* groups(history: Iterable<HistoryRecord>): Generator<readonly HistoryRecord[]> {
  let group: HistoryRecord[] = [];
  let trace: string | undefined;
  for (const each of history) {
    const last = group.at(-1);
    const isSameBatch = last !== undefined && last.batchOffset === each.batchOffset && last.snapshot === each.snapshot;
    const isSameTrace = trace !== undefined && each.traceparent === trace;
    if (last !== undefined && !isSameBatch && !isSameTrace) {
      yield group;
      group = [];
    }
    if (!isSameBatch) trace = each.traceparent;
    // The records of a snapshot are unrelated to each other, so each forms its own group.
    if (each.snapshot === undefined) group.push(each);
    else yield [each];
  }
  if (group.length > 0) yield group;
}

function changesSubject(
  record: MetadataRecord | undefined,
  subject: Exclude<WhySubject, { readonly kind: 'znode' }>,
  topicId: Uuid | undefined,
): boolean {
  if (record === undefined) return false;
  switch (subject.kind) {
    case 'partition':
      return changesPartition(record, subject, topicId);
    case 'broker':
      return 'brokerId' in record && record.type !== 'ProducerIdsRecord' && record.brokerId === subject.id;
    case 'config':
      return (
        record.type === 'ConfigRecord' &&
        record.resourceType === subject.resource &&
        record.resourceName === subject.name &&
        (subject.key === undefined || record.name === subject.key)
      );
  }
}

function changesPartition(
  record: MetadataRecord,
  { topic, partition }: { readonly topic: string; readonly partition: number },
  topicId: Uuid | undefined,
): boolean {
  if (record.type === 'ClearElrRecord') return record.topicName === undefined || record.topicName === topic;
  if (!('topicId' in record) || record.topicId !== topicId) return false;
  return !('partitionId' in record) || record.partitionId === partition;
}

function brokersOf(record: MetadataRecord | undefined): readonly number[] {
  if (record?.type !== 'PartitionRecord' && record?.type !== 'PartitionChangeRecord') return [];
  return [...(record.replicas ?? []), ...(record.isr ?? []), ...(record.leader === undefined ? [] : [record.leader])];
}

function explains(record: MetadataRecord | undefined, subject: WhySubject, brokers: ReadonlySet<number>): boolean {
  if (record === undefined || subject.kind !== 'partition') return false;
  if (record.type === 'ConfigRecord') return record.resourceType === 'BROKER' || record.resourceName === subject.topic;
  return 'brokerId' in record && record.type !== 'ProducerIdsRecord' && brokers.has(record.brokerId);
}
