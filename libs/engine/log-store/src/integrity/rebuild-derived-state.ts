import type { Offset } from '@milena/model';
import { batchesOf, type BatchView } from '@milena/record-batch';
import { ProducerState } from '@milena/replication';
import { reportCorruption } from '../reads/run-read';
import type { LogState } from '../state/log-state';
import { expireProducersEarly } from '../producers/expire-producers-early';
import { applyToProducerState, loggedBatch } from '../producers/logged-batch';
import type { LogSegment } from '../segments/log-segment';
import { awaitSteps, peekSteps, readBytes } from '../base/read-steps';
import type { AbortedTransaction } from '../segments/transaction-index';
import type { RepairRequest } from './repair-segment';
import { CHUNK_BYTES, ScanInterrupted, SegmentReader } from './segment-reader';
import { walkSegment } from './walk-segment';

/** Bytes that were appended during the replay and may be read from the cache on the event loop, so that the replay can catch up. */
const TAIL_BYTES_MAX = 4 * CHUNK_BYTES;

/** What a rebuild needs to know beyond the log. */
export type RebuildRequest = Omit<RepairRequest, 'sources'>;

/**
 * Replays the log from the last producer snapshot at or below `staleFrom`, and replaces the producer state, the later
 * snapshots and the transaction indexes. The log stays in use meanwhile. Rejects with ScanInterrupted or DiskError; a
 * later call then starts over.
 */
export async function rebuildDerivedState(
  log: LogState,
  staleFrom: Offset,
  request: RebuildRequest,
  isOpen: () => boolean,
): Promise<void> {
  const { segments, snapshots, truncations } = log;
  const start = segments.first.baseOffset;
  // A snapshot can list an open transaction whose marker compaction has removed since.
  const isCompacted = request.isCompacted || start < log.firstDirtyOffset;
  const snapshot = isCompacted
    ? { offset: start, entries: [] }
    : await awaitSteps(snapshots.loadNewest(start, staleFrom));
  if (segments.from(snapshot.offset).some(({ corruptRanges }) => corruptRanges.length > 0))
    throw new ScanInterrupted('the log still has a corrupt range');
  const producers = new ProducerState(log.mirrorMarker);
  producers.restore(snapshot.entries);
  const replay = { log, request, producers, from: snapshot.offset };
  const rewritten = new Set<Offset>();
  for (let [segment] = segments.from(snapshot.offset); segment !== undefined;) {
    const segmentReplay = new SegmentReplay(replay, segment);
    do {
      await segmentReplay.readAhead();
      if (log.truncations !== truncations || !isOpen()) throw new ScanInterrupted('the log was truncated or closed');
    } while (!segmentReplay.catchUp());
    // Nothing yields from here to the end of the loop, so no append comes between the last batch and the new state.
    segmentReplay.finish();
    segment = segments.all[segments.all.indexOf(segment) + 1];
    if (segment === undefined) break;
    snapshots.write(segment.baseOffset, producers);
    rewritten.add(segment.baseOffset);
  }
  log.producers = producers;
  snapshots.removeWhere((at) => at > staleFrom && !rewritten.has(at));
  log.flusher.directoryChanged();
  await log.flusher.flush();
}

/** A replay of the batches from offset `from` on into `producers`. */
interface Replay {
  readonly log: LogState;
  readonly request: RebuildRequest;
  readonly producers: ProducerState;
  readonly from: Offset;
}

/** The replay of one segment, which may grow meanwhile. */
class SegmentReplay {
  readonly #aborted: AbortedTransaction[] = [];
  readonly #generation: number;
  #next: { readonly position: number; readonly offset: Offset };

  constructor(
    private readonly replay: Replay,
    private readonly segment: LogSegment,
  ) {
    this.#generation = segment.generation;
    this.#next = { position: 0, offset: segment.baseOffset };
  }

  /** Replays the batches that the segment has now, off the event loop. */
  async readAhead(): Promise<void> {
    const { log, request } = this.replay;
    for await (const part of walkSegment(new SegmentReader(log, this.segment, request.pause), this.#next)) {
      if (!('header' in part)) {
        const { segmentBaseOffset, position, from, reason } = part;
        reportCorruption(log, { segmentBaseOffset, position, offset: from, reason });
        throw new ScanInterrupted('the log has another corrupt range');
      }
      this.#apply(part);
    }
  }

  /** Replays the remaining batches on the event loop. Returns false if they are too many, or not all cached. */
  catchUp(): boolean {
    const { segment } = this;
    const { log } = this.replay;
    if (segment.generation !== this.#generation || !log.segments.all.includes(segment))
      throw new ScanInterrupted('the segment changed during the replay');
    const { position } = this.#next;
    if (segment.size - position > TAIL_BYTES_MAX) return false;
    const rest = peekSteps(readBytes(segment.file, position, segment.size - position));
    if (rest !== undefined) for (const batch of batchesOf(rest)) this.#apply(batch);
    return this.#next.position >= segment.size;
  }

  /** Replaces the transaction index, after the last batch. */
  finish(): void {
    const { segment } = this;
    const { log, from } = this.replay;
    if (segment.baseOffset < from) return;
    segment.transactionIndex.replaceAll(this.#aborted);
    segment.transactionIndex.seal();
    if (log.segments.isClosed(segment)) log.flusher.rolled(segment);
  }

  #apply({ header, bytes }: BatchView): void {
    const { log, producers, request, from } = this.replay;
    this.#next = { position: this.#next.position + header.sizeInBytes, offset: header.nextOffset };
    if (header.baseOffset < from) return;
    const batch = loggedBatch(header, () => bytes);
    const aborted = applyToProducerState(producers, batch);
    expireProducersEarly(producers, log);
    if (aborted !== undefined) this.#aborted.push(aborted);
    // This drops the ended transactions below the high watermark, which would otherwise pile up.
    if (header.isControl && header.lastOffset < request.highWatermark)
      producers.transactions.lastStableOffset(request.highWatermark);
  }
}
