import type { MetadataRecord } from '@milena/metadata';
import type { Uuid } from '@milena/model';
import type { HistoryRecord } from './history-record';
import { isAbout, type HistorySubject } from './history-subject';
import { explains, isElrClearable, mayCause, NO_ROLES, rolesAfter, type PartitionStep } from './partition-causes';
import { znodeChanges } from './znode-changes';

/** One record of an explanation: a change of the subject, or a cause of the next change. */
export interface WhyLink extends HistoryRecord {
  readonly role: 'change' | 'cause';
  /** Whether this is a change of a partition's leader, ISR or replicas whose cause is not in the log. */
  readonly isCauseUnknown: boolean;
}

/** The records that led to the current state of a subject, oldest first. See `Explanation`. */
export function why(subject: HistorySubject, history: Iterable<HistoryRecord>): readonly WhyLink[] {
  const explanation = new Explanation(subject);
  for (const each of history) explanation.add(each);
  return explanation.finish().links;
}

/**
 * Collects the records that led to the current state of a subject, in one pass over the log. For a topic, its
 * partitions and its configs, they start at the latest creation of the topic. Only a change of a partition has causes:
 * the records of its batch, or of the preceding batches of its trace, that account for it (`partition-causes.ts`).
 */
export class Explanation {
  readonly #isAbout: (record: MetadataRecord) => boolean;
  /** The name of the topic that the subject belongs to. */
  readonly #topic: string | undefined;
  /** Undefined while that topic does not exist. */
  #topicId: Uuid | undefined;
  #links: WhyLink[] = [];
  #isTruncated = false;
  /** Whether a record named the partition itself. Topic records alone do not show that the partition exists. */
  #isPartitionSeen = false;
  #roles = NO_ROLES;
  /** The changes, and the possible causes, among the records that were written together with `#last`. */
  #changes: { readonly change: HistoryRecord; readonly step: PartitionStep }[] = [];
  #candidates: HistoryRecord[] = [];
  #last: HistoryRecord | undefined;
  /** Restores the state at the start of the last metadata transaction (KIP-868). No transaction changes znodes. */
  #rollBack: (() => void) | undefined;

  /** Only the newest `linksMax` links are retained. */
  constructor(
    private readonly subject: HistorySubject,
    private readonly linksMax = Infinity,
  ) {
    const configured = subject.kind === 'config' && subject.resource === 'TOPIC' ? subject.name : undefined;
    this.#topic = 'topic' in subject ? subject.topic : configured;
    const nameOf = (id: Uuid) => (id === this.#topicId ? this.#topic : undefined);
    this.#isAbout = subject.kind === 'znode' ? znodeChanges(subject.path) : (each) => isAbout(each, subject, nameOf);
  }

  /** Takes the next record of the log. */
  add(each: HistoryRecord): void {
    if (this.#last !== undefined && !isWrittenWith(this.#last, each)) this.#endGroup();
    this.#last = each;
    const { record } = each;
    if (record === undefined) return;
    if (record.type === 'BeginTransactionRecord') this.#beginTransaction();
    if (record.type === 'AbortTransactionRecord') this.#rollBack?.();
    const { subject } = this;
    if (record.type === 'TopicRecord' && record.name === this.#topic) this.#restart(record.topicId);
    if (this.#isChange(record)) {
      const before = this.#roles;
      if (subject.kind === 'partition') this.#roles = rolesAfter(before, record);
      this.#changes.push({ change: each, step: { record, before, after: this.#roles } });
      this.#isPartitionSeen ||= 'partitionId' in record;
    } else if (subject.kind === 'partition' && mayCause(record, subject.topic)) {
      this.#candidates.push(each);
    }
    if (record.type === 'RemoveTopicRecord' && record.topicId === this.#topicId) this.#topicId = undefined;
  }

  /** Returns the changes in log order, each after its causes, and whether older links were dropped. */
  finish(): { readonly links: readonly WhyLink[]; readonly isTruncated: boolean } {
    this.#endGroup();
    const exists = this.subject.kind === 'partition' ? this.#isPartitionSeen : true;
    return { links: exists ? this.#links : [], isTruncated: this.#isTruncated };
  }

  #isChange(record: MetadataRecord): boolean {
    const { kind } = this.subject;
    // The deletion of a topic removes its configs without a ConfigRecord.
    if (kind === 'config' && record.type === 'RemoveTopicRecord')
      return record.topicId === this.#topicId && this.#links.length + this.#changes.length > 0;
    // A tiered partition has a commit for every segment, which would bury the changes that need an explanation.
    if (record.type === 'RemoteLogRecord' || !this.#isAbout(record)) return false;
    if (record.type !== 'ClearElrRecord') return true;
    return kind === 'partition' ? isElrClearable(this.#roles) : this.#topicId !== undefined;
  }

  #beginTransaction(): void {
    this.#endGroup();
    const topicId = this.#topicId;
    const links = [...this.#links];
    const isTruncated = this.#isTruncated;
    const isPartitionSeen = this.#isPartitionSeen;
    const roles = this.#roles;
    this.#rollBack = () => {
      this.#restart(topicId);
      this.#links = links;
      this.#isTruncated = isTruncated;
      this.#isPartitionSeen = isPartitionSeen;
      this.#roles = roles;
    };
  }

  #restart(topicId: Uuid | undefined): void {
    this.#topicId = topicId;
    [this.#links, this.#changes, this.#candidates] = [[], [], []];
    this.#isTruncated = false;
    this.#isPartitionSeen = false;
    this.#roles = NO_ROLES;
  }

  #endGroup(): void {
    if (this.#changes.length + this.#candidates.length === 0) return;
    for (const { change, step } of this.#changes) this.#link(change, step);
    [this.#changes, this.#candidates] = [[], []];
    if (this.#links.length <= this.linksMax) return;
    this.#links.splice(0, this.#links.length - this.linksMax);
    this.#isTruncated = true;
  }

  #link(change: HistoryRecord, step: PartitionStep): void {
    const isCause = ({ record, batchOffset }: HistoryRecord) =>
      record !== undefined && batchOffset <= change.batchOffset && explains(record, step);
    const causes = this.#candidates.filter(isCause);
    // The move of a balance is both a change of its partition and the cause of the reassignment.
    const isCauseUnknown =
      this.subject.kind === 'partition' &&
      (change.type === 'PartitionChangeRecord' || change.type === 'ClearElrRecord') &&
      causes.length === 0 &&
      !this.#changes.some((other) => isCause(other.change));
    for (const cause of causes) this.#links.push({ ...cause, role: 'cause', isCauseUnknown: false });
    this.#links.push({ ...change, role: 'change', isCauseUnknown });
  }
}

/** Whether two consecutive records belong to one batch or trace. The records of a snapshot are unrelated. */
function isWrittenWith(last: HistoryRecord, next: HistoryRecord): boolean {
  if (last.snapshot !== undefined || next.snapshot !== undefined) return false;
  return (
    last.batchOffset === next.batchOffset || (next.traceparent !== undefined && next.traceparent === last.traceparent)
  );
}
