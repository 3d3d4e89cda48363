import type { MirrorPartition } from '@milena/metadata';
import { topicPartitionName, type TopicPartition } from '@milena/model';
import { decodeRecords, readTransactionMarker, type BatchView, type TransactionOutcome } from '@milena/record-batch';
import type { World } from '../../world';
import { batchAt, batchText, chainFrom, outcomesOf, type ChainedBatch } from '../batch-chain';
import type { LeaderView, ReplicaView } from './changed-logs';
import { MIRROR } from './invariants';
import { batchKey, type SourceBatch, type SourceHistory } from './source-history';

/** A batch that a replica of the mirror has had. */
export interface MirrorBatch extends ChainedBatch<MirrorBatch> {
  /** The batch before it in the committed log. It is set when the batch is committed. */
  previous: MirrorBatch | undefined;
  /** The batch of the source; undefined for one that was written here. */
  readonly original: SourceBatch | undefined;
  /** Whether a truncation in the metadata has allowed the deletion of the batch. */
  isReleased: boolean;
}

/** Options of `MirrorHistory`. */
export interface MirrorHistoryOptions {
  readonly world: Pick<World, 'report' | 'mark'>;
  readonly partition: TopicPartition;
  readonly source: SourceHistory;
  /** Whether the source topic has a retention limit, which the mirror applies once it is writable. */
  readonly hasRetention: boolean;
  /** Whether the mirror's own cleaner compacts the partition. */
  readonly isCompactedLocally: boolean;
}

/** Everything that the replicas of one mirror partition have appended, committed and deleted (MR1 to MR4, MR8, MR9). */
export class MirrorHistory {
  /** The last batch of the committed log. */
  committed: MirrorBatch | undefined;
  /** The highest high watermark so far. */
  highWatermarkMax = 0;
  /** The highest log start offset of a leader since the last truncation. */
  deletedEnd = 0;
  /** The topic's first writable leader epoch; Infinity while it is read-only. */
  firstWritableEpoch = Infinity;
  readonly #batches = new Map<string, MirrorBatch>();
  /** The batches that each replica has appended and not truncated, by host. An epoch cache does not show offset gaps. */
  readonly #logs = new Map<string, readonly MirrorBatch[]>();
  /** The highest offset of each key among the records that were written here. */
  readonly #localOffsets = new Map<string, number>();
  /** The last committed batch of each leader, by its epoch. */
  readonly #committedBy = new Map<number, MirrorBatch | undefined>();
  /** The highest leader epoch in which the committed log has changed. */
  #epoch = -1;
  #reported: MirrorPartition | undefined;
  #missedEndMax = 0;
  /** The offsets that the committed log has skipped. */
  #missedCount = 0;
  /** The end of the last gap in `#missedCount`. After a truncation to that offset, the log passes the same gap again. */
  #countedEnd = 0;

  constructor(readonly options: MirrorHistoryOptions) {}

  report(invariant: string, message: string): void {
    this.options.world.report(invariant, `${topicPartitionName(this.options.partition)}: ${message}`);
  }

  /** The offset after the committed log. */
  get end(): number {
    return this.committed?.header.nextOffset ?? 0;
  }

  /** Returns the committed log as the leader of `epoch` has it. */
  committedIn(epoch: number): MirrorBatch | undefined {
    return this.#committedBy.get(epoch);
  }

  /** Whether some replica has had a marker of the batch's producer after it, mirrored or from before `leaderEpoch`. */
  hasInheritedMarkerAfter({ header }: BatchView, leaderEpoch: number): boolean {
    return [...this.#batches.values()].some(
      (other) =>
        other.marker !== undefined &&
        (other.original !== undefined || other.header.partitionLeaderEpoch < leaderEpoch) &&
        other.header.producerId === header.producerId &&
        other.header.baseOffset > header.baseOffset,
    );
  }

  /** Whether compaction, here or at the source, may have removed a batch whose transaction, if any, has this outcome here. */
  mayCompact({ header, bytes, original }: MirrorBatch, outcome: TransactionOutcome | undefined): boolean {
    const { source } = this.options;
    if (!source.isCompacted || header.isControl) return false;
    if (outcome === 'abort' || original?.isAborted === true) return true;
    return decodeRecords(bytes).every(
      ({ key, offset }) =>
        offset < (this.#localOffsets.get(String(key)) ?? -1) ||
        (original !== undefined && source.isSuperseded(String(key), offset)),
    );
  }

  /** Returns the committed batches of open transactions that have not been deleted. */
  openTransactions(): readonly MirrorBatch[] {
    const outcomes = [...outcomesOf(chainFrom(this.committed, this.deletedEnd))];
    return outcomes.flatMap(([batch, outcome]) => (outcome === undefined ? [batch] : []));
  }

  observe(replica: ReplicaView): void {
    const { host, appended, logEnd } = replica;
    for (const batch of appended) this.#appended(host, batch);
    const retainedEnd = appended[0]?.header.baseOffset ?? logEnd;
    const retained = this.#logs.get(host)?.filter(({ header }) => header.nextOffset <= retainedEnd) ?? [];
    this.#logs.set(host, [...retained, ...appended.flatMap(({ header }) => this.#batches.get(batchKey(header)) ?? [])]);
    this.#checkLogStart(replica);
    if (replica.leader !== undefined) this.#led(replica, replica.leader);
  }

  /** Checks a committed change of the partition's record in the metadata. */
  recorded(now: MirrorPartition, mayTruncate: boolean): void {
    const { world, source } = this.options;
    const was = this.#reported;
    this.#reported = now;
    const { stop, truncation, missedEndOffset, missedOffsetCount, truncatedOffsetCount } = now;
    if (stop !== undefined && was?.stop === undefined) {
      world.mark('a mirror stopped at a truncation of its source');
      if (stop.reason !== 'source-truncated' || !source.hasLostAny(stop.offset, stop.endOffset))
        this.report(MIRROR.reports, `it stopped at ${stop.offset} without a cause: ${stop.message}`);
    }
    const newlyMissed = missedOffsetCount - (was?.missedOffsetCount ?? 0);
    if (newlyMissed > 0) {
      world.mark('a mirror fell behind the log start of its source');
      if (newlyMissed > missedEndOffset - this.end)
        this.report(MIRROR.reports, `it counts ${newlyMissed} missed offsets from ${this.end} to ${missedEndOffset}`);
      if (missedEndOffset > source.logStartMax)
        this.report(
          MIRROR.reports,
          `it missed up to ${missedEndOffset}, but the source starts at ${source.logStartMax}`,
        );
    }
    this.#missedEndMax = Math.max(this.#missedEndMax, missedEndOffset);
    if (truncation === undefined || truncation.leaderEpoch === was?.truncation?.leaderEpoch) return;
    if (!mayTruncate) this.report(MIRROR.deletions, `no operator has allowed the truncation to ${truncation.offset}`);
    this.#release(truncation.offset, truncatedOffsetCount - (was?.truncatedOffsetCount ?? 0));
  }

  #release(offset: number, countedOffsets: number): void {
    const { world, source } = this.options;
    const deleted = chainFrom(this.committed, Math.max(offset, this.deletedEnd)).filter((each) => !each.isReleased);
    const [first] = deleted;
    if (first !== undefined) world.mark('a mirror truncated committed batches');
    if (first?.original && first.header.baseOffset >= source.logStartMax && !source.isLost(first.original))
      this.report(MIRROR.deletions, `the truncation to ${offset} deletes ${batchText(first)}, which the source has`);
    const size = first === undefined ? 0 : this.end - Math.max(offset, first.header.baseOffset, this.deletedEnd);
    if (countedOffsets < size)
      this.report(MIRROR.deletions, `${size} offsets are truncated, ${countedOffsets} counted`);
    for (const batch of this.#batches.values()) if (batch.header.nextOffset > offset) batch.isReleased = true;
    if (this.options.isCompactedLocally) this.#releaseCompactedBelow(offset);
    this.deletedEnd = Math.min(this.deletedEnd, offset);
    this.#countedEnd = Math.min(this.#countedEnd, offset);
  }

  /** A truncation into an offset gap ends the log at the start of the gap, below the batches that compaction has removed. */
  #releaseCompactedBelow(offset: number): void {
    for (let batch = this.committed; batch !== undefined; batch = batch.previous) {
      if (batch.header.nextOffset > offset) continue;
      if (batch.original === undefined || this.options.source.findMissingRecord(batch.original) !== undefined) return;
      batch.isReleased = true;
    }
  }

  #appended(host: string, batch: BatchView): void {
    const { header, bytes } = batch;
    const { world, source } = this.options;
    // After a failover the source goes on, and may use the same leader epochs as the mirror.
    const isLocal = header.partitionLeaderEpoch >= this.firstWritableEpoch;
    const original = isLocal ? undefined : source.find(header);
    if (!isLocal && original === undefined)
      return this.report(MIRROR.batches, `${host} has ${batchText(batch)}, which the source never had`);
    const known = this.#batches.get(batchKey(header));
    const expected = original ?? known;
    if (expected !== undefined && !expected.bytes.equals(bytes) && !(source.isCompacted && isPartOf(batch, expected)))
      return this.report(MIRROR.batches, `${host} has other bytes in ${batchText(batch)}`);
    if (known !== undefined) return;
    if (original !== undefined && !original.bytes.equals(bytes)) world.mark('a mirror fetched a compacted batch');
    for (const { key, offset } of isLocal && !header.isControl ? decodeRecords(bytes) : [])
      this.#localOffsets.set(String(key), Math.max(offset, this.#localOffsets.get(String(key)) ?? -1));
    const marker = header.isControl ? readTransactionMarker(bytes)?.outcome : undefined;
    this.#batches.set(batchKey(header), { header, bytes, marker, original, previous: undefined, isReleased: false });
  }

  #checkLogStart({ host, logStart }: ReplicaView): void {
    const { source, hasRetention } = this.options;
    if (logStart <= source.logStartMax || (hasRetention && this.firstWritableEpoch < Infinity)) return;
    this.report(MIRROR.deletions, `${host} has log start offset ${logStart}, but the source ${source.logStartMax}`);
  }

  #led(replica: ReplicaView, { epoch, highWatermark, isServing }: LeaderView): void {
    this.highWatermarkMax = Math.max(this.highWatermarkMax, highWatermark);
    if (epoch >= (this.#reported?.truncation?.leaderEpoch ?? 0))
      this.deletedEnd = Math.max(this.deletedEnd, replica.logStart);
    while (this.committed !== undefined && !this.#holds(replica, this.committed)) {
      // A deposed leader need not have what its successors have committed.
      if (epoch < this.#epoch || !isServing) return this.#ledAsDeposed(replica, epoch, highWatermark);
      if (!this.committed.isReleased)
        return this.report(MIRROR.deletions, `${replica.host} leads without ${batchText(this.committed)}`);
      this.committed = this.committed.previous;
      this.#epoch = epoch;
    }
    for (const batch of this.#batchesOf(replica, highWatermark)) {
      this.#commit(batch);
      this.#epoch = Math.max(this.#epoch, epoch);
    }
    this.#committedBy.set(epoch, this.committed);
  }

  /** A fetch from before the election can still raise a deposed leader's high watermark, within the committed log. */
  #ledAsDeposed(replica: ReplicaView, epoch: number, highWatermark: number): void {
    if (highWatermark <= (this.#committedBy.get(epoch)?.header.nextOffset ?? 0)) return;
    const last = batchAt(this.committed, highWatermark - 1);
    if (last !== undefined && this.#holds(replica, last)) this.#committedBy.set(epoch, last);
  }

  /** Whether a log has the batch, or has deleted it from its start. By log matching it then has the batches before it. */
  #holds(replica: ReplicaView, batch: MirrorBatch): boolean {
    const { nextOffset, lastOffset, partitionLeaderEpoch } = batch.header;
    if (replica.logStart >= nextOffset) return true;
    if (replica.logEnd < nextOffset) return false;
    const epoch = replica.epochAt(lastOffset);
    if (epoch >= 0) return epoch === partitionLeaderEpoch;
    // A crash can bring a deleted batch back without its entry in the epoch cache, which P6 checks.
    return this.#logs.get(replica.host)?.includes(batch) === true;
  }

  /** Returns the batches of a leader between the committed log and its high watermark. */
  #batchesOf(replica: ReplicaView, highWatermark: number): readonly MirrorBatch[] {
    const from = Math.max(this.end, replica.logStart);
    const log = this.#logs.get(replica.host) ?? [];
    return log.filter(({ header }) => header.nextOffset > from && header.nextOffset <= highWatermark);
  }

  #commit(batch: MirrorBatch): void {
    if (batch.original === undefined) this.#checkLocal(batch);
    else if (this.options.source.isCompacted) this.#checkCompactedGap(batch, batch.original);
    else this.#checkGap(batch);
    if (batch.original !== undefined) this.#checkChain(batch.original);
    batch.previous = this.committed;
    this.committed = batch;
  }

  /** Checks that the committed log stays one version of the source's, as far as the source could still tell. */
  #checkChain(original: SourceBatch): void {
    const last = this.committed;
    if (last === undefined || this.end <= this.options.source.logStartMax) return;
    if (last.original !== undefined && batchAt(original, last.header.baseOffset) === last.original) return;
    this.report(MIRROR.batches, `${batchText(original)} follows ${batchText(last)}, which it never did at the source`);
  }

  #checkGap({ header: { baseOffset } }: MirrorBatch): void {
    const { source } = this.options;
    if (baseOffset <= this.end) return;
    const gap = `the offsets from ${this.end} to ${baseOffset} are missing`;
    if (baseOffset > source.logStartMax) return this.report(MIRROR.gaps, `${gap}, but the source has them`);
    if (this.committed === undefined) return;
    // An offset counts as mirrored even if its batch was deleted before it was committed, or the source has replaced it.
    const earlier = [...this.#batches.values()].filter(({ header }) => header.baseOffset < baseOffset);
    const missed = Math.max(
      0,
      baseOffset - Math.max(this.#countedEnd, ...earlier.map(({ header }) => header.nextOffset)),
    );
    this.#missedCount += missed;
    this.#countedEnd = baseOffset;
    const counted = this.#reported?.missedOffsetCount ?? 0;
    if (missed > 0 && (this.#missedEndMax < baseOffset || counted < this.#missedCount))
      this.report(MIRROR.gaps, `${gap}; ${counted} of ${this.#missedCount} are reported, up to ${this.#missedEndMax}`);
  }

  #checkCompactedGap(batch: MirrorBatch, original: SourceBatch): void {
    const { source } = this.options;
    for (const each of chainFrom(original, Math.max(this.end, source.logStartMax))) {
      const missing = source.findMissingRecord(each, each === original ? batch : undefined);
      if (missing !== undefined) this.report(MIRROR.gaps, `record ${missing} is missing, but was not compacted`);
    }
  }

  #checkLocal(batch: MirrorBatch): void {
    const { world } = this.options;
    const { baseOffset, producerId } = batch.header;
    if (baseOffset > Math.max(this.end, this.deletedEnd))
      this.report(MIRROR.writes, `${batchText(batch)} leaves a gap after ${this.end}`);
    const open = this.openTransactions().find(
      ({ header, original }) => original !== undefined && header.producerId === producerId,
    );
    if (open === undefined) return;
    if (batch.marker === 'abort') return world.mark('a failover aborted a transaction');
    this.report(MIRROR.outcomes, `${batchText(batch)} continues the source's transaction of ${batchText(open)}`);
  }
}

/** Whether compaction can have turned `original` into `batch`. */
function isPartOf(batch: BatchView, original: BatchView): boolean {
  const identity = ({ header }: BatchView): string =>
    `${header.baseOffset} ${header.producerId} ${header.producerEpoch} ${header.baseSequence} ${header.isTransactional}`;
  const records = ({ bytes }: BatchView): readonly string[] =>
    decodeRecords(bytes).map(({ offset, timestamp, key, value }) => `${offset} ${timestamp} ${key} ${value}`);
  const known = new Set(records(original));
  return identity(batch) === identity(original) && records(batch).every((record) => known.has(record));
}
