import { NO_OFFSET, type Endpoint, type Offset, type Uuid } from '@milena/model';
import type { DescribeReplicaRequest, Fetcher, FetchRequest, KraftVersions, VoterChangeRequest } from '../messages';
import { matchesReplica, replicaKeyText, type ReplicaKey } from '../voters/replica-key';
import type { VoterSet } from '../voters/voter-set';

/** The leader's state for one other replica (Kafka's LeaderState.ReplicaState). */
export interface Progress {
  key: ReplicaKey;
  /** The replica's last fetch offset. A voter has flushed all records before it. */
  logEndOffset: Offset | undefined;
  lastFetchMs: number | undefined;
  /** Since when the replica has fetched without a gap of a fetch timeout. Heartbeats do not count. */
  fetchingSinceMs: number;
  /** Time of the replica's last Fetch or FetchSnapshot request. */
  lastContactMs: number | undefined;
  lastCaughtUpMs: number | undefined;
  /** The leader's log end offset at the replica's last fetch. */
  leaderEndAtLastFetch: Offset;
  /** When the leader next sends BeginQuorumEpoch to the replica. Postponed by every fetch. */
  beginEpochAtMs: number;
  /** The highest `readRound` that the replica has echoed in a fetch, or 0. */
  readRound: number;
  /** Milena version that the replica sent with its last fetch. */
  softwareVersion: string | undefined;
  /** The endpoint that the replica sent with its last fetch, if it is authorized to become a voter. */
  endpoint: Endpoint | undefined;
  /** Time of the replica's last fetch, if that was rejected because its log is ahead of a quorum recovery. */
  aheadOfRecoveryMs: number | undefined;
  /**
   * Whether the fetches came from a sender that is not authorized to be a voter. Such progress never counts for
   * AddVoter.
   */
  isObserverOnly: boolean;
}

/** The directory id and supported versions that a static voter reported with UpdateVoter (KIP-853). */
export interface VoterAnnouncement {
  readonly directoryId: Uuid | undefined;
  readonly kraftVersions: KraftVersions;
}

/** A Fetch request that the leader delays until there is new data or `deadlineMs` passes. */
export interface DelayedFetch {
  readonly requestId: number;
  readonly request: FetchRequest;
  readonly deadlineMs: number;
}

/** A pending ReadIndex request, waiting for a majority of voters to confirm this replica's leadership. */
export interface PendingRead {
  readonly requestId: number;
  /** The request's read round. A fetch that echoes this round or a higher one was sent after the request arrived. */
  readonly round: number;
  /** The high watermark when the request arrived; undefined if the leader did not know it yet. */
  readonly readIndex: Offset | undefined;
  readonly deadlineMs: number;
}

/** A voter set change in progress. The leader handles one at a time (KIP-853). */
export interface VoterChange {
  readonly requestId: number;
  readonly request: VoterChangeRequest;
  /** When the request fails with REQUEST_TIMED_OUT. */
  readonly deadlineMs: number;
  /**
   * Stage of the change. `probing`: verifying the replica at the endpoint. `catchingUp`: waiting for the new voter to
   * reach the log end. `ready`: the new voter set may be appended. `committing`: appended but not yet committed.
   */
  stage: 'probing' | 'catchingUp' | 'ready' | 'committing';
  /** The latest DescribeReplica request. Responses to earlier ones are ignored. */
  probe: DescribeReplicaRequest | undefined;
  /** The kraft.version range that the probed replica supports. */
  kraftVersions: KraftVersions | undefined;
}

/** How long the leader tracks an observer after its last fetch (as in Kafka). */
const OBSERVER_SESSION_MS = 300_000;
/** Maximum number of tracked observers, and of parked fetches. */
export const REPLICAS_MAX = 10_000;

/** The leader role: tracks replica progress, the high watermark and pending requests for one epoch. */
export class Leader {
  readonly name = 'leader';
  /** The high watermark. Undefined until a record of this epoch is committed (KAFKA-12619). */
  highWatermark: Offset | undefined;
  readonly parked = new Map<number, DelayedFetch>();
  /** The read round of the latest ReadIndex request. */
  readRound = 0;
  /** Pending ReadIndex requests by request id, in arrival order. */
  readonly reads = new Map<number, PendingRead>();
  /** The end of the time that the voters got to fetch after this replica's last stall (stalls.ts). */
  stallGraceEndMs = -Infinity;
  /** While this replica has unflushed records: its flushed offset, and since when it has waited for that to advance. */
  flushWait: { readonly flushedOffset: Offset; readonly sinceMs: number } | undefined;
  /** The voter set change in progress, if any. */
  change: VoterChange | undefined;
  /** What static voters have reported to this leader with UpdateVoter, by node id. */
  readonly announced = new Map<number, VoterAnnouncement>();
  private readonly voterProgress = new Map<number, Progress>();
  private readonly observerProgress = new Map<string, Progress>();

  /** `epochStartOffset` is the offset of this epoch's LeaderChange record. */
  constructor(
    readonly epoch: number,
    readonly epochStartOffset: Offset,
    readonly sinceMs: number,
    private readonly self: ReplicaKey,
  ) {}

  /** Returns a voter's progress, creating it if needed. Returns undefined for the leader itself. */
  voter(key: ReplicaKey): Progress | undefined {
    if (matchesReplica(key, this.self)) return undefined;
    let progress = this.voterProgress.get(key.id);
    if (progress === undefined || !matchesReplica(progress.key, key)) {
      progress = newProgress(key, this.sinceMs);
      this.voterProgress.set(key.id, progress);
    }
    return progress;
  }

  /**
   * Returns the progress of a fetching voter or observer, creating it if needed; undefined if there are too many
   * observers.
   */
  fetcher({ replica: key, isObserverOnly = false }: Fetcher, voters: VoterSet, nowMs: number): Progress | undefined {
    const voter = voters.voter(key.id);
    if (voter !== undefined && matchesReplica(voter.key, key)) return this.voter(voter.key);
    const name = replicaKeyText(key);
    const known = this.observerProgress.get(name);
    if (known?.isObserverOnly === isObserverOnly) return known;
    this.observerProgress.delete(name);
    this.forgetObservers(nowMs);
    if (this.observerProgress.size >= REPLICAS_MAX) return undefined;
    const progress = { ...newProgress(key, nowMs), isObserverOnly };
    this.observerProgress.set(name, progress);
    return progress;
  }

  get observers(): readonly Progress[] {
    return [...this.observerProgress.values()];
  }

  /** Returns the progress of a tracked observer, if that observer is authorized to become a voter. */
  observer(key: ReplicaKey): Progress | undefined {
    const progress = this.observerProgress.get(replicaKeyText(key));
    return progress?.isObserverOnly === true ? undefined : progress;
  }

  /** Moves replicas' progress between the voters and the observers after a voter set change. */
  votersChanged(voters: VoterSet): void {
    for (const [id, progress] of this.voterProgress) {
      const voter = voters.voter(id);
      if (voter !== undefined && matchesReplica(progress.key, voter.key)) {
        // Offsets acknowledged before the directory id was known may have come from a different directory.
        if (progress.key.directoryId !== voter.key.directoryId) progress.logEndOffset = undefined;
        progress.key = voter.key;
        continue;
      }
      this.voterProgress.delete(id);
      if (progress.lastContactMs !== undefined) this.observerProgress.set(replicaKeyText(progress.key), progress);
    }
    for (const { key } of voters.voters) {
      const progress = this.observer(key);
      this.observerProgress.delete(replicaKeyText(key));
      if (progress !== undefined) this.voterProgress.set(key.id, progress);
    }
  }

  forgetObservers(nowMs: number): void {
    for (const [name, { lastContactMs, aheadOfRecoveryMs }] of this.observerProgress) {
      if ((aheadOfRecoveryMs ?? lastContactMs ?? 0) + OBSERVER_SESSION_MS <= nowMs) this.observerProgress.delete(name);
    }
  }
}

function newProgress(key: ReplicaKey, nowMs: number): Progress {
  return {
    key,
    logEndOffset: undefined,
    lastFetchMs: undefined,
    fetchingSinceMs: nowMs,
    lastContactMs: undefined,
    lastCaughtUpMs: undefined,
    leaderEndAtLastFetch: NO_OFFSET,
    beginEpochAtMs: nowMs,
    readRound: 0,
    softwareVersion: undefined,
    endpoint: undefined,
    aheadOfRecoveryMs: undefined,
    isObserverOnly: false,
  };
}

/** Records a request from the replica, and postpones the next BeginQuorumEpoch to it by `quietMs`. */
export function recordContact(progress: Progress, nowMs: number, quietMs: number): void {
  progress.lastContactMs = nowMs;
  progress.beginEpochAtMs = nowMs + quietMs;
}

/**
 * Records a valid fetch. A replica is caught up if it has reached the leader's log end offset as of now or as of its
 * previous fetch (kraft.md 3.12).
 */
export function recordFetch(progress: Progress, fetchOffset: Offset, leaderEnd: Offset, nowMs: number): void {
  if (fetchOffset >= leaderEnd) progress.lastCaughtUpMs = nowMs;
  else if (progress.lastFetchMs !== undefined && fetchOffset >= progress.leaderEndAtLastFetch) {
    progress.lastCaughtUpMs = progress.lastFetchMs;
  }
  // Accept a lower offset than before: the voter's disk may have been wiped (KAFKA-12181).
  progress.logEndOffset = fetchOffset;
  progress.lastFetchMs = nowMs;
  progress.leaderEndAtLastFetch = leaderEnd;
}
