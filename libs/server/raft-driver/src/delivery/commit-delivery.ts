import { minOffset, type Offset, ZERO_OFFSET } from '@milena/model';
import type { Timers } from '@milena/platform';
import type { Leadership } from '@milena/raft';
import { CommittedBatches } from './committed-batches';
import { ListenerProgress } from './listener-progress';
import type { MetadataLogListener } from '../metadata-log';
import type { MetadataRaftLog } from '../log/metadata-raft-log';
import type { SnapshotStore } from '../snapshots/snapshot-store';
import type { RaftTracing } from '../tracing/raft-tracing';

/** Delivers committed records and leader changes to the listeners, in the order that MetadataLogListener specifies. */
export interface CommitDelivery {
  /** Adds a listener. It receives everything from the latest snapshot on, or from offset 0 if there is none. */
  add(listener: MetadataLogListener): void;
  /** Records the current leadership. Listeners are not notified until `run`. */
  leadership(leadership: Leadership): void;
  committed(highWatermark: Offset): void;
  /** The log was truncated to `end`. Fatal if a listener may have replayed records beyond it. */
  truncated(end: Offset): void;
  /** Delivers one chunk of pending events now and schedules the rest. If called from a listener, only schedules. */
  run(): void;
  /** Schedules `run` for a later turn of the event loop. */
  runSoon(): void;
  /** The listeners with `readsAhead` that have been given everything that this node has. */
  waiting(): readonly ListenerProgress[];
  /** The registered listeners, for notifications that do not come from the log. */
  readonly listeners: readonly MetadataLogListener[];
  close(): void;
}

/** What a CommitDelivery reads, and where it reports a fatal error. */
export interface CommitDeliveryOptions {
  readonly log: MetadataRaftLog;
  readonly snapshots: SnapshotStore;
  readonly timers: Timers;
  /** The committed offset that was stored on this node's disk at startup. */
  readonly committedAtStart: Offset;
  readonly tracing: Pick<RaftTracing, 'traceOf' | 'delivered'> | undefined;
  onFatal(error: unknown): void;
}

/** Delivers from `log` and `snapshots`. If a listener throws, the error goes to `onFatal` and delivery stops. */
export function createCommitDelivery(options: CommitDeliveryOptions): CommitDelivery {
  const { log, snapshots, timers, tracing, onFatal } = options;
  const progresses: ListenerProgress[] = [];
  const batches = new CommittedBatches(log, tracing);
  const resumeAfter = (reading: Promise<void>): void => void reading.then(run, onFatal);
  const sources = { log, batches, snapshots, resumeAfter };
  let highWatermark: Offset = ZERO_OFFSET;
  let { committedAtStart } = options;
  let leadership: Leadership | undefined;
  let state: 'idle' | 'running' | 'changed while running' | 'closed' = 'idle';
  let scheduled = false;

  const isOpen = (): boolean => state !== 'closed';

  function notifyListener(progress: ListenerProgress): void {
    if (leadership !== undefined && !progress.isLoading) progress.notifyLeaderChange(leadership);
    if (progress.isReplaying) progress.replayChunk(committedAtStart, isOpen);
    else progress.deliverChunk(highWatermark, isOpen);
    if (!isOpen()) progress.close();
    else if (leadership !== undefined && !progress.isLoading) progress.notifyActive(leadership);
  }

  /** Delivers one chunk to each listener. Returns whether more is pending. */
  function notifyListeners(): boolean {
    for (const progress of progresses) if (isOpen()) notifyListener(progress);
    tracing?.delivered(progresses.reduce((end, { nextOffset }) => minOffset(end, nextOffset), highWatermark));
    return progresses.some((each) => each.canDeliver(highWatermark)) || state === 'changed while running';
  }

  function run(): void {
    if (state === 'running') state = 'changed while running';
    if (state !== 'idle') return;
    state = 'running';
    try {
      const hasMore = notifyListeners();
      if (!isOpen()) return;
      state = 'idle';
      if (hasMore) runSoon();
    } catch (error) {
      state = 'closed';
      onFatal(error);
    }
  }

  function runSoon(): void {
    if (scheduled || !isOpen()) return;
    scheduled = true;
    timers.after(0, () => {
      scheduled = false;
      run();
    });
  }

  return {
    add: (listener) => void progresses.push(new ListenerProgress(listener, sources)),
    leadership: (now) => void (leadership = now),
    committed: (offset) => void (highWatermark = offset),
    truncated(end) {
      if (end >= committedAtStart) return;
      committedAtStart = end;
      if (!progresses.some(({ listener }) => listener.onLocalReplayDone !== undefined)) return;
      onFatal(new Error(`the quorum lost committed metadata from offset ${end} on; restart this node to follow it`));
    },
    run,
    runSoon,
    waiting: () => progresses.filter((each) => each.listener.readsAhead === true && each.isCaughtUp(highWatermark)),
    get listeners() {
      return progresses.map(({ listener }) => listener);
    },
    close() {
      // If a listener callback is running, its progress is closed when the callback returns.
      const isDelivering = state === 'running' || state === 'changed while running';
      state = 'closed';
      if (!isDelivering) for (const progress of progresses) progress.close();
    },
  };
}
