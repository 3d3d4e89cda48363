import { recordsOf, type Leader, type LogPosition, type PartitionClient } from '@milena/kafka-client';
import { failure, NO_EPOCH, success, type Result, type Uuid } from '@milena/model';
import type { BatchView } from '@milena/record-batch';
import type { SchemaLogConsumer, SchemaLogView } from './schema-log';

/** How long the leader holds a fetch when there are no new records. */
const FETCH_WAIT_MS = 500;

/** A state that equals the topic up to `position`. */
interface Replica<State> {
  readonly state: State;
  readonly topicId: Uuid;
  position: LogPosition;
  /** The latest leader epoch whose leader is known to have the log up to `position`; -1 while that is in doubt. */
  leaderEpoch: number;
  /** Set when the log cannot be continued at `position`. The state stays valid, but must be rebuilt to advance. */
  needsReload: boolean;
}

/** What a pass over the log has seen. */
interface Scan {
  readonly position: LogPosition;
  /** A checksum of the offsets and CRCs of all batches. */
  readonly digest: number;
  /** Whether compaction has removed any offset. */
  readonly hasGap: boolean;
}

/**
 * Reads the schemas topic into a state. Compaction removes a tombstone after `delete.retention.ms`, so a reader that was
 * paused or slow may have applied a value and never see its deletion. The reader does not trust a clock to rule that out:
 * it rebuilds the state when it meets a removed offset, and accepts a compacted log only if a second pass finds it unchanged.
 */
export class LogReader<State> {
  #replica: Replica<State> | undefined;

  constructor(
    private readonly partition: PartitionClient,
    private readonly consumer: SchemaLogConsumer<State>,
  ) {}

  get view(): SchemaLogView<State> | undefined {
    return this.#replica && { state: this.#replica.state, endOffset: this.#replica.position.offset };
  }

  /** Whether the state has all records below `offset` of this leader's log. */
  hasReached(leader: Leader, offset: number): boolean {
    const replica = this.#replica;
    return (
      replica?.topicId === leader.topicId && replica.leaderEpoch >= leader.epoch && replica.position.offset >= offset
    );
  }

  /** Returns the partition's leader. Fails if the topic from which the state was built no longer exists. */
  async leader(): Promise<Result<Leader>> {
    const leader = await this.partition.leader();
    if (this.#replica === undefined) return leader;
    if (!leader.ok) return leader.error.code === 'UNKNOWN_TOPIC_OR_PARTITION' ? this.#lost('was deleted') : leader;
    const { topicId } = leader.value;
    // A mirror link replaces a topic that has never had a record, and an empty state has nothing to lose.
    if (topicId !== this.#replica.topicId && this.#replica.position.offset === 0)
      this.#replica = {
        ...this.#replica,
        state: this.consumer.createState(),
        topicId,
        leaderEpoch: NO_EPOCH,
        needsReload: true,
      };
    return topicId === this.#replica.topicId ? leader : this.#lost('was deleted and created again');
  }

  /** Applies the next records, or builds the state. Waits up to 500 ms for new records. */
  async advance(): Promise<Result<void>> {
    const leader = await this.leader();
    if (!leader.ok) return leader;
    const replica = this.#replica;
    return replica === undefined || replica.needsReload
      ? this.#load(leader.value)
      : this.#follow(leader.value, replica);
  }

  async #follow(leader: Leader, replica: Replica<State>): Promise<Result<void>> {
    const { offset } = replica.position;
    const waitMs = leader.epoch > replica.leaderEpoch ? 0 : FETCH_WAIT_MS;
    const fetched = await this.partition.fetch(leader, replica.position, waitMs);
    if (!fetched.ok) {
      if (fetched.error.code !== 'OFFSET_OUT_OF_RANGE') return fetched;
      const start = await this.partition.logStartOffset(leader);
      if (!start.ok) return start;
      replica.needsReload = start.value > offset;
      return replica.needsReload ? success(undefined) : this.#lost(`has no offset ${offset} any more`);
    }
    const { batches, divergesAt } = fetched.value;
    if (divergesAt !== undefined) {
      // A replica that copied a compacted log lacks the epochs whose records were all removed.
      replica.needsReload = divergesAt >= offset;
      return replica.needsReload
        ? success(undefined)
        : this.#lost(`was truncated from offset ${offset} to ${divergesAt}`);
    }
    replica.leaderEpoch = Math.max(replica.leaderEpoch, leader.epoch);
    for (const batch of batches) {
      replica.needsReload = leavesGap(replica.position, batch);
      if (replica.needsReload) break;
      const applied = await this.#apply(replica, batch);
      if (!applied.ok) return applied;
    }
    return success(undefined);
  }

  /** Builds a new state from one leader's log. The former state serves lookups until the new one is complete. */
  async #load(leader: Leader): Promise<Result<void>> {
    const end = await this.partition.committedEnd(leader);
    if (!end.ok) return end;
    const formerEnd = this.#replica?.position.offset ?? 0;
    if (end.value < formerEnd) return this.#lost(`was truncated from offset ${formerEnd} to ${end.value}`);
    const loading = { state: this.consumer.createState(), position: { offset: 0, epoch: NO_EPOCH } };
    const first = await this.#scan(leader, end.value, (batch) => this.#apply(loading, batch));
    const second = first.ok && first.value.hasGap ? await this.#scan(leader, end.value, undefined) : first;
    if (!first.ok) return first;
    if (!second.ok) return second;
    if (second.value.digest !== first.value.digest) return success(undefined);
    const { topicId, epoch: leaderEpoch } = leader;
    this.#replica = { state: loading.state, position: first.value.position, topicId, leaderEpoch, needsReload: false };
    return success(undefined);
  }

  /** Passes over the batches below `end`. */
  async #scan(
    leader: Leader,
    end: number,
    onBatch: ((batch: BatchView) => Promise<Result<void>>) | undefined,
  ): Promise<Result<Scan>> {
    const start = await this.partition.logStartOffset(leader);
    if (!start.ok) return start;
    let scan: Scan = { position: { offset: start.value, epoch: NO_EPOCH }, digest: 0, hasGap: false };
    while (scan.position.offset < end) {
      const fetched = await this.partition.fetch(leader, { ...scan.position, epoch: NO_EPOCH }, FETCH_WAIT_MS);
      if (!fetched.ok) return fetched;
      for (const batch of fetched.value.batches) {
        if (scan.position.offset >= end) break;
        const handled = await onBatch?.(batch);
        if (handled?.ok === false) return handled;
        scan = {
          position: positionAfter(batch),
          digest: (scan.digest + batch.header.crc + batch.header.baseOffset) % 2 ** 48,
          hasGap: scan.hasGap || leavesGap(scan.position, batch),
        };
      }
    }
    return success(scan);
  }

  /** Applies a batch and moves the position in one step, so that no view sees one without the other. */
  async #apply(target: Pick<Replica<State>, 'state' | 'position'>, batch: BatchView): Promise<Result<void>> {
    const { client, partition } = this.partition;
    const isEmpty = batch.header.isControl || batch.header.recordCount === 0;
    const records = isEmpty ? success([]) : await recordsOf(batch, partition, client.options.platform.compressor);
    if (!records.ok) return records;
    for (const record of records.value) this.consumer.apply(target.state, record);
    target.position = positionAfter(batch);
    return success(undefined);
  }

  /** The failure for a log that lacks records of the state. It is not latched, because an isolated broker can cause it. */
  #lost(event: string) {
    this.partition.invalidate();
    if (this.#replica !== undefined) this.#replica.leaderEpoch = NO_EPOCH;
    const message =
      `Topic '${this.partition.partition.topic}' ${event}. This instance still serves the schemas that it has read, ` +
      'but writes nothing, because ids would be issued again. Before you restart any instance, export the schemas ' +
      'with GET /schemas?stale=true&deleted=true.';
    return failure('INCONSISTENT_TOPIC_ID', message);
  }
}

function positionAfter({ header }: BatchView): LogPosition {
  return { offset: header.nextOffset, epoch: header.partitionLeaderEpoch };
}

/** Whether an offset from `position` to the end of the batch has no record. */
function leavesGap(position: LogPosition, { header }: BatchView): boolean {
  return header.nextOffset - position.offset !== header.recordCount;
}
