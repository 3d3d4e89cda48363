import { topicPartitionName, type TopicPartition } from '@milena/model';

/** A record that a client has sent. Each key has one writer, which sends one record at a time. */
export interface Write extends TopicPartition {
  readonly key: string;
  /** Unique in a run; null for a tombstone. */
  readonly value: string | null;
  /** For the output of a job: its group, and the offset that the group commits after it. */
  readonly job?: { readonly group: string; readonly position: number };
  /** Virtual time at which the record was first sent. */
  readonly sentMs: number;
  /** Undefined until the broker has responded. */
  offset: number | undefined;
  /** `open`: the commit of its transaction has not been requested. `in doubt`: the outcome is not known yet. */
  state: 'open' | 'in doubt' | 'committed' | 'aborted';
  /** Virtual time at which the record, or the commit of its transaction, was acknowledged; Infinity until then. */
  acknowledgedMs: number;
}

/** What the clients of the `backup` profile have sent, and what was acknowledged. It knows nothing of the brokers. */
export class WriteHistory {
  acknowledged = 0;
  /** By partition name, in the order in which they were sent. */
  readonly #writes = new Map<string, Write[]>();
  /** By group and offset: the virtual time at which the commit was first sent. */
  readonly #commits = new Map<string, Map<number, number>>();
  /** By group: the acknowledged commits, in order. */
  readonly #committed = new Map<string, { readonly offset: number; readonly atMs: number }[]>();
  /** `GROUP OFFSET` of the commits without a response, which may take effect after later ones. */
  readonly #inDoubt = new Set<string>();
  /** By partition name: the highest offset of a DeleteRecords request. */
  readonly #deletedBefore = new Map<string, number>();

  constructor(private readonly nowMs: () => number) {}

  /** The writes of each partition. No list is empty. */
  get partitions(): Iterable<readonly Write[]> {
    return this.#writes.values();
  }

  /** The groups that have an acknowledged commit. */
  get groups(): Iterable<string> {
    return this.#committed.keys();
  }

  writesTo(partition: TopicPartition): readonly Write[] {
    return this.#writes.get(topicPartitionName(partition)) ?? [];
  }

  /** Records a write before it is sent. */
  sends(record: Omit<Write, 'sentMs' | 'offset' | 'acknowledgedMs'>): Write {
    const write = { ...record, sentMs: this.nowMs(), offset: undefined, acknowledgedMs: Infinity };
    this.#writes.set(topicPartitionName(write), [...this.writesTo(write), write]);
    return write;
  }

  /** Records that a write, or the commit of its transaction, was acknowledged. */
  committed(write: Write): void {
    write.state = 'committed';
    write.acknowledgedMs = this.nowMs();
    this.acknowledged += 1;
  }

  /** Records an offset commit before it is sent; in a transaction, before EndTxn is. */
  sendsOffset(group: string, offset: number): void {
    const commits = this.#commits.get(group) ?? new Map<number, number>();
    if (!commits.has(offset)) commits.set(offset, this.nowMs());
    this.#commits.set(group, commits);
  }

  offsetInDoubt(group: string, offset: number): void {
    this.#inDoubt.add(`${group} ${offset}`);
  }

  isOffsetInDoubt(group: string, offset: number): boolean {
    return this.#inDoubt.has(`${group} ${offset}`);
  }

  /** Records that OffsetFetch would now return the offset. */
  offsetCommitted(group: string, offset: number): void {
    this.#committed.set(group, [...(this.#committed.get(group) ?? []), { offset, atMs: this.nowMs() }]);
  }

  /** Returns the virtual time at which a group first sent an offset; undefined if it never has. */
  offsetSentMs(group: string, offset: number): number | undefined {
    return this.#commits.get(group)?.get(offset);
  }

  /** Returns the last offset of a group that was acknowledged before `beforeMs`; 0 if there is none. */
  committedOffset(group: string, beforeMs = Infinity): number {
    return this.#committed.get(group)?.findLast(({ atMs }) => atMs < beforeMs)?.offset ?? 0;
  }

  /** Records a DeleteRecords request before it is sent. */
  deletes(partition: TopicPartition, before: number): void {
    this.#deletedBefore.set(topicPartitionName(partition), Math.max(before, this.deletedBefore(partition)));
  }

  deletedBefore(partition: TopicPartition): number {
    return this.#deletedBefore.get(topicPartitionName(partition)) ?? 0;
  }
}
