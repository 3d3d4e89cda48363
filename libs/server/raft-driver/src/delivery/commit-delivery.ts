import { type Offset, ZERO_OFFSET } from '@milena/model';
import type { Timers } from '@milena/platform';
import type { Leadership, RaftLog } from '@milena/raft';
import { CommittedBatches } from './committed-batches';
import { ListenerProgress } from './listener-progress';
import type { MetadataLogListener } from '../metadata-log';
import type { SnapshotStore } from '../snapshots/snapshot-store';

/** Tells the listeners what is committed and who leads, in the order that MetadataLogListener states. */
export interface CommitDelivery {
  /** Adds a listener, which gets everything from the newest snapshot, or offset 0, on. */
  add(listener: MetadataLogListener): void;
  /** What is true now. Nothing is told before `run`. */
  leadership(leadership: Leadership): void;
  committed(highWatermark: Offset): void;
  /** The log was truncated to `end`. Fatal if a listener may have replayed records beyond it. */
  truncated(end: Offset): void;
  /** Tells what is not told yet: a part now, the rest soon. Called by a listener, it tells soon. */
  run(): void;
  /** As `run`, but never inside this call. */
  runSoon(): void;
  /** The listeners, for what is not about the log. */
  readonly listeners: readonly MetadataLogListener[];
  close(): void;
}

/** What a CommitDelivery reads, and where it reports a fatal error. */
export interface CommitDeliveryOptions {
  readonly log: RaftLog;
  readonly snapshots: SnapshotStore;
  readonly timers: Timers;
  /** The committed offset that this node found on its disk. */
  readonly committedAtStart: Offset;
  onFatal(error: unknown): void;
}

/** Delivers from `log` and `snapshots`. If a listener throws, the error goes to `onFatal` and delivery stops. */
export function createCommitDelivery(options: CommitDeliveryOptions): CommitDelivery {
  const { log, snapshots, timers, onFatal } = options;
  const progresses: ListenerProgress[] = [];
  const batches = new CommittedBatches(log);
  let highWatermark: Offset = ZERO_OFFSET;
  let { committedAtStart } = options;
  let leadership: Leadership | undefined;
  let state: 'idle' | 'running' | 'changed while running' | 'closed' = 'idle';
  let scheduled = false;

  const isOpen = (): boolean => state !== 'closed';

  function tell(progress: ListenerProgress): void {
    if (leadership !== undefined && !progress.isLoading) progress.tellLeader(leadership);
    if (progress.isReplaying) progress.replayChunk(committedAtStart, isOpen);
    else progress.deliverChunk(highWatermark, isOpen);
    if (!isOpen()) progress.close();
    else if (leadership !== undefined && !progress.isLoading) progress.tellActive(leadership);
  }

  /** Whether somebody has more to be told afterwards. */
  function tellAll(): boolean {
    for (const progress of progresses) if (isOpen()) tell(progress);
    const isBehind = progresses.some(({ nextOffset, isReplaying }) => isReplaying || nextOffset < highWatermark);
    return isBehind || state === 'changed while running';
  }

  function run(): void {
    if (state === 'running') state = 'changed while running';
    if (state !== 'idle') return;
    state = 'running';
    try {
      const hasMore = tellAll();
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
    add(listener) {
      progresses.push(new ListenerProgress(listener, { log, batches, snapshots }));
    },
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
    get listeners() {
      return progresses.map(({ listener }) => listener);
    },
    close() {
      // Who is being told something in this moment is closed when that returns.
      const isTelling = state === 'running' || state === 'changed while running';
      state = 'closed';
      if (!isTelling) for (const progress of progresses) progress.close();
    },
  };
}
