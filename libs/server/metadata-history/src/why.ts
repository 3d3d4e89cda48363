import type { MetadataRecord } from '@milena/metadata';
import type { Uuid } from '@milena/model';
import type { HistoryRecord } from './history-record';
import { brokerOf, isAbout, type HistorySubject } from './history-subject';
import { znodeChanges } from './znode-changes';

/** One record of an explanation: a change of the subject, or a cause that was written together with a change. */
export interface WhyLink extends HistoryRecord {
  readonly role: 'change' | 'cause';
}

/** The records that led to the current state of a subject, in log order. See `Explanation`. */
export function why(subject: HistorySubject, history: Iterable<HistoryRecord>): readonly WhyLink[] {
  const explanation = new Explanation(subject);
  for (const each of history) explanation.add(each);
  return explanation.finish().links;
}

/**
 * Collects the records that led to the current state of a subject, in one pass over the log. For a topic or partition,
 * they start at the latest creation of the topic. The causes of a partition's change are records in the same batch, or
 * in adjacent batches of the same trace, about its brokers or about configuration that its elections depend on.
 */
export class Explanation {
  readonly #isChange: (record: MetadataRecord) => boolean;
  #topicId: Uuid | undefined;
  #links: WhyLink[] = [];
  #isTruncated = false;
  /** Whether a record named the partition itself. Topic records alone do not show that the partition exists. */
  #isPartitionSeen = false;
  readonly #brokers = new Set<number>();
  /** The changes and possible causes among the records that were written together with `#last`. */
  #group: WhyLink[] = [];
  #last: HistoryRecord | undefined;

  /** Only the newest `linksMax` links are retained. */
  constructor(
    private readonly subject: HistorySubject,
    private readonly linksMax = Infinity,
  ) {
    const nameOf = (id: Uuid) => (id === this.#topicId && 'topic' in subject ? subject.topic : undefined);
    this.#isChange = subject.kind === 'znode' ? znodeChanges(subject.path) : (each) => isAbout(each, subject, nameOf);
  }

  /** Takes the next record of the log. */
  add(each: HistoryRecord): void {
    if (this.#last !== undefined && !isWrittenWith(this.#last, each)) this.#endGroup();
    this.#last = each;
    const { record } = each;
    if (record === undefined) return;
    const { subject } = this;
    if (record.type === 'TopicRecord' && 'topic' in subject && record.name === subject.topic) {
      this.#restart(record.topicId);
    }
    if (this.#isChange(record)) {
      this.#group.push({ ...each, role: 'change' });
      this.#isPartitionSeen ||= 'partitionId' in record;
      for (const id of replicasOf(record)) this.#brokers.add(id);
    } else if (subject.kind === 'partition' && mayCause(record, subject.topic)) {
      this.#group.push({ ...each, role: 'cause' });
    }
  }

  /** Returns the links in log order, and whether older ones were dropped. */
  finish(): { readonly links: readonly WhyLink[]; readonly isTruncated: boolean } {
    this.#endGroup();
    const exists = this.subject.kind === 'partition' ? this.#isPartitionSeen : true;
    return { links: exists ? this.#links : [], isTruncated: this.#isTruncated };
  }

  #restart(topicId: Uuid): void {
    this.#topicId = topicId;
    [this.#links, this.#group] = [[], []];
    this.#isTruncated = false;
    this.#isPartitionSeen = false;
    this.#brokers.clear();
  }

  #endGroup(): void {
    const group = this.#group;
    if (group.length === 0) return;
    this.#group = [];
    if (!group.some(({ role }) => role === 'change')) return;
    for (const link of group) {
      const brokerId = link.role === 'cause' && link.record !== undefined ? brokerOf(link.record) : undefined;
      if (brokerId === undefined || this.#brokers.has(brokerId)) this.#links.push(link);
    }
    if (this.#links.length <= this.linksMax) return;
    this.#links.splice(0, this.#links.length - this.linksMax);
    this.#isTruncated = true;
  }
}

/** Whether two consecutive records belong to one batch or trace. The records of a snapshot are unrelated. */
function isWrittenWith(last: HistoryRecord, next: HistoryRecord): boolean {
  if (last.snapshot !== undefined || next.snapshot !== undefined) return false;
  return (
    last.batchOffset === next.batchOffset || (next.traceparent !== undefined && next.traceparent === last.traceparent)
  );
}

function replicasOf(record: MetadataRecord): readonly number[] {
  if (record.type !== 'PartitionRecord' && record.type !== 'PartitionChangeRecord') return [];
  return [...(record.replicas ?? []), ...(record.isr ?? []), ...(record.leader === undefined ? [] : [record.leader])];
}

function mayCause(record: MetadataRecord, topic: string): boolean {
  if (record.type === 'ConfigRecord') return record.resourceType === 'BROKER' || record.resourceName === topic;
  return brokerOf(record) !== undefined;
}
