import { MalformedInput, UnsupportedFormat } from '@milena/bytes';
import { decodeProducerSnapshot } from '@milena/log-store';
import {
  addOffset,
  failure,
  hasRemoteRecords,
  invariant,
  maxOffset,
  minOffset,
  success,
  type RemoteLogState,
  type Result,
} from '@milena/model';
import { BackgroundTask, DiskError } from '@milena/platform';
import type { EpochEntry } from '@milena/replication';
import type { LocalReplica } from '../replica/local-replica';
import { encodeLostMarkers, producersWithLostMarker, type RemoteTransactions } from './lost-markers';
import { LOST_DOWNLOADS, type RemoteLogs, type RestartPoint } from './remote-logs';

const BACKOFF = { initialMs: 100, maxMs: 5_000 };
/** How long an empty follower waits for the store before it also tries to copy the leader's entire log. */
const FIRST_FETCH_DELAY_MS = 5_000;

/** A replica's wait for the object store. */
export interface RemoteRecoveryStatus {
  /** Wall clock time at which the wait began, in milliseconds since 1970. */
  readonly sinceMs: number;
  /** Why the last attempt failed; undefined during the first attempt. */
  readonly lastError: string | undefined;
}

/** What a recovery needs of the partition. */
export interface RecoveryOwner {
  /** The committed remote log; undefined if the partition is not tiered. */
  readonly remoteLog: RemoteLogState | undefined;
  /** Undefined on a broker without tiered storage. */
  readonly remoteLogs: RemoteLogs | undefined;
  /** Notifies tiered storage that a leader may have something to upload. */
  reportDue(): void;
  /** Begins to lead in the epoch in which this broker was elected, and appends `markers` before anything else. */
  lead(markers: readonly Buffer[]): Result<void>;
}

interface DownloadedPoint extends RemoteTransactions {
  readonly epochs: readonly EpochEntry[];
}

/**
 * Brings one replica in line with the remote log, which wins because it was committed (decision 86). It restarts a log
 * that is behind or has diverged, finds the outcomes of transactions whose markers a new leader has lost, and restores
 * lost leader epochs. Each needs the state at the remote end, and is retried until the store provides it.
 */
export class RemoteRecovery {
  readonly #task: BackgroundTask;
  /** Wall clock time at which the wait for the store began; undefined unless the replica waits. */
  #sinceMs: number | undefined;
  #lostDownloads = 0;
  /** Set while this follower is to skip records that the remote log has; see `skipAhead`. */
  #skip: { readonly leaderLocalStart: number | undefined } | undefined;
  #fetchDelayedUntilMs = -Infinity;
  #hasRestoredEpochs = false;

  constructor(
    private readonly replica: LocalReplica,
    private readonly owner: RecoveryOwner,
  ) {
    const run = (): Promise<void> => this.#attempt();
    this.#task = new BackgroundTask(replica.options, { name: 'remote-log-recovery', run, backoff: BACKOFF });
  }

  /** Undefined unless the replica waits for the store. */
  get status(): RemoteRecoveryStatus | undefined {
    return this.#sinceMs === undefined ? undefined : { sinceMs: this.#sinceMs, lastError: this.#task.lastError };
  }

  /** Whether the replica has lost leader epochs that the remote log has. */
  get lacksEpochs(): boolean {
    return !this.#hasRestoredEpochs && this.replica.log.tiering.lacksEpochs;
  }

  /** Whether this follower must not fetch yet. */
  delaysFetch(nowMs: number): boolean {
    return this.replica.log.isRestarting || (this.#sinceMs !== undefined && nowMs < this.#fetchDelayedUntilMs);
  }

  /**
   * Restarts this follower's log at the first end of a remote segment from `leaderLocalStart` on, unless it reaches the
   * remote end by itself first. A tail-only follower restarts at the remote end. It passes undefined before its first
   * fetch, which then waits.
   */
  skipAhead(leaderLocalStart: number | undefined): void {
    if (leaderLocalStart === undefined && this.#sinceMs === undefined)
      this.#fetchDelayedUntilMs = this.replica.options.clock.monotonicMs() + FIRST_FETCH_DELAY_MS;
    this.#skip = { leaderLocalStart: leaderLocalStart ?? this.#skip?.leaderLocalStart };
    this.start();
  }

  /** Starts to recover whatever needs it, unless that is in progress. */
  start(): void {
    if (this.#sinceMs !== undefined) return;
    if (this.#pending() === undefined) return this.#finish();
    this.#sinceMs = this.replica.options.clock.wallMs();
    // Not inside the metadata change or the fetch response that caused it.
    this.#task.trigger();
  }

  close(): void {
    this.#task.close();
    this.#finish();
  }

  #finish(): void {
    this.#sinceMs = undefined;
    this.#lostDownloads = 0;
    this.#skip = undefined;
  }

  /** Returns the remote log if there is something to recover from it. */
  #pending(): RemoteLogState | undefined {
    const { remoteLog } = this.owner;
    if (remoteLog === undefined || this.#task.isClosed) return undefined;
    const isElected = this.replica.role === 'restarting';
    return isElected || this.#mustRestart(remoteLog) || this.lacksEpochs ? remoteLog : undefined;
  }

  #mustRestart(remote: RemoteLogState): boolean {
    const { role, log } = this.replica;
    const isWanted = role === 'follower' && (this.#skip !== undefined || log.isRestarting);
    return (isWanted || role === 'restarting') && !log.tiering.agreesWith(remote);
  }

  async #attempt(): Promise<void> {
    for (let remote = this.#pending(); remote !== undefined; remote = this.#pending()) {
      const recovered = await this.#recover(remote);
      if (!recovered.ok && !this.#task.isClosed) return this.#failed(recovered.error.message);
    }
    this.#finish();
  }

  #failed(reason: string): void {
    const { options } = this.replica;
    if (this.#task.lastError === undefined) {
      const facts = { ...options.topicPartition, role: this.replica.role, reason };
      options.logger.error('failed to recover replica from the remote log; retrying', facts);
    }
    this.#fetchDelayedUntilMs = -Infinity;
    this.#task.fail(reason);
  }

  /** Takes one step. The role, the log and the remote log may all change during each wait. */
  async #recover(remote: RemoteLogState): Promise<Result<void>> {
    const downloaded = await this.#download(remote);
    if (!downloaded.ok) return downloaded;
    const point = downloaded.value;
    const mayHaveLastCopy = this.#mustRestart(remote) && (await this.#mayHaveLastCopy(remote));
    const current = this.#pending();
    if (current === undefined) return success(undefined);
    // A restart discards records, so the disagreement must be known.
    const comparing = this.replica.log.tiering.prepareComparison(remote);
    if (comparing !== undefined) return comparing.then(() => success(undefined));
    // A follower may start at an earlier remote end, or frequent commits could keep it from ever starting.
    const isStillRemote = current.startOffset < point.endOffset && point.endOffset <= current.endOffset;
    if (current !== remote && !isStillRemote) return success(undefined);
    if (this.#mustRestart(remote)) {
      const restarted = await this.#restart(point, current, mayHaveLastCopy);
      if (!restarted.ok || this.#task.isClosed) return restarted;
      this.#skip = undefined;
    } else if (this.lacksEpochs) {
      this.replica.log.tiering.restoreEpochs(point.epochs);
      this.owner.reportDue();
    }
    this.#hasRestoredEpochs = true;
    return this.replica.role === 'restarting' ? this.#lead(point) : success(undefined);
  }

  /** Whether the store may lack uploaded records of this log. Other replicas may have deleted them while it was down. */
  async #mayHaveLastCopy(remote: RemoteLogState): Promise<boolean> {
    const { log, options } = this.replica;
    const { remoteLogs } = this.owner;
    const from = maxOffset(log.localLogStartOffset, remote.startOffset);
    const to = minOffset(log.logEndOffset, remote.endOffset);
    if (to <= from || remoteLogs === undefined) return false;
    // One failed request must not leave an entire log on the disk.
    for (let checks = 0; checks < LOST_DOWNLOADS; checks += 1)
      if (await remoteLogs.hasSegments(options, remote, { from, to })) return false;
    return true;
  }

  async #download(remote: RemoteLogState): Promise<Result<DownloadedPoint>> {
    const { remoteLogs } = this.owner;
    const { endOffset } = remote;
    if (!hasRemoteRecords(remote)) return success({ endOffset, epochs: [], producers: [], abortedTransactions: [] });
    if (remoteLogs === undefined)
      return failure('KAFKA_STORAGE_ERROR', 'This broker does not have remote.log.storage.system.enable=true.');
    const point = await this.#restartPoint(remoteLogs, remote);
    this.#lostDownloads = !point.ok && point.error.code === 'CORRUPT_MESSAGE' ? this.#lostDownloads + 1 : 0;
    if (!point.ok) {
      const givesUp = this.#lostDownloads >= LOST_DOWNLOADS && this.replica.role === 'restarting';
      return givesUp ? success(this.#pointWithoutIndex(remote, point.error.message)) : point;
    }
    try {
      return success({ ...point.value, producers: decodeProducerSnapshot(point.value.producerSnapshot) });
    } catch (error) {
      if (error instanceof UnsupportedFormat)
        return failure('UNSUPPORTED_VERSION', `A newer version of Milena wrote the remote log: ${error.message}`);
      if (!(error instanceof MalformedInput)) throw error;
      return failure(
        'CORRUPT_MESSAGE',
        `The remote producer snapshot at offset ${point.value.endOffset} is corrupt: ${error.message}`,
      );
    }
  }

  async #restartPoint(remoteLogs: RemoteLogs, remote: RemoteLogState): Promise<Result<RestartPoint>> {
    const { options, role, settings } = this.replica;
    const pointFrom = (from: number) => remoteLogs.restartPoint(options, remote, from);
    // After a lost index, the remote end serves as well.
    if (this.#skip === undefined || role !== 'follower' || !this.#mustRestart(remote) || this.#lostDownloads > 0)
      return pointFrom(Infinity);
    const { leaderLocalStart } = this.#skip;
    if (leaderLocalStart !== undefined && settings.tiering?.startsAtRemoteEnd !== true)
      return pointFrom(leaderLocalStart);
    const last = await pointFrom(Infinity);
    // This replica may replace the leader, whose disk has the last copy of whatever the store has lost.
    const skipped = { from: leaderLocalStart ?? remote.startOffset, to: remote.endOffset };
    if (!last.ok || (await remoteLogs.hasSegments(options, remote, skipped))) return last;
    if (leaderLocalStart !== undefined) return pointFrom(leaderLocalStart);
    return failure('KAFKA_STORAGE_ERROR', 'The object store does not list all segments, so the leader must send them.');
  }

  /**
   * Only a leader that has lost committed records gets here, so it may lose the producer state too, as in any unclean
   * election. A follower must not: it could later win a clean one, and then accept duplicates.
   */
  #pointWithoutIndex({ startOffset, endOffset, lastEpoch }: RemoteLogState, reason: string): DownloadedPoint {
    const { logger, topicPartition } = this.replica.options;
    logger.error('the end of the remote log is lost; leading without its producer state', {
      ...topicPartition,
      reason,
    });
    // The earlier epochs end as late as they can, so that no consumer takes its position for truncated.
    const epochs = [
      { epoch: 0, startOffset },
      { epoch: lastEpoch, startOffset: addOffset(endOffset, -1) },
    ];
    return { endOffset, epochs, producers: [], abortedTransactions: [] };
  }

  async #restart(
    { endOffset, epochs, producers }: DownloadedPoint,
    remote: RemoteLogState,
    quarantinesSegments: boolean,
  ): Promise<Result<void>> {
    const { replica } = this;
    const { log, options, role, events } = replica;
    const facts = { ...options.topicPartition, logEndOffset: log.logEndOffset, remoteEndOffset: endOffset };
    invariant(endOffset <= remote.endOffset, 'a log restarts only within the committed remote log', facts);
    // An empty leader, as after a restore, discards nothing.
    if (role === 'follower' || log.sizeInBytes === 0)
      options.logger.info('restarting log at the end of a remote segment', facts);
    else
      options.logger.warn('leader log is behind the remote log or has diverged from it; restarting at its end', facts);
    // The log's own start may come from records that an unclean election has replaced.
    const durable = log.tiering.restartAt({
      logStartOffset: remote.startOffset,
      offset: endOffset,
      epochs,
      producers,
      quarantinesSegments,
    });
    replica.truncated();
    try {
      await durable;
      return success(undefined);
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      if (!this.#task.isClosed) events.onDiskError(error);
      return failure('KAFKA_STORAGE_ERROR', error.message);
    }
  }

  #lead(point: DownloadedPoint): Result<void> {
    const { log, options, leader } = this.replica;
    const { remoteLog } = this.owner;
    if (remoteLog?.endOffset !== point.endOffset || !log.tiering.agreesWith(remoteLog)) return success(undefined);
    if (leader.leaderEpoch < remoteLog.lastEpoch) {
      const message = `The remote log has leader epoch ${remoteLog.lastEpoch}, above the partition's ${leader.leaderEpoch}.`;
      return failure('FENCED_LEADER_EPOCH', message);
    }
    const markers = encodeLostMarkers(producersWithLostMarker(log, remoteLog), point, options.clock.wallMs());
    if (markers.length > 0) {
      const facts = { ...options.topicPartition, transactions: markers.length };
      options.logger.warn('writing lost transaction markers with the outcomes that the remote log shows', facts);
    }
    return this.owner.lead(markers);
  }
}
