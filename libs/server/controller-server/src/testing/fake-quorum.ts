import type { LeaderInfo } from '@milena/controller-client';
import {
  failure,
  offset,
  success,
  timestampMs,
  ZERO_OFFSET,
  type Failure,
  type Offset,
  type OffsetAndEpoch,
  type Result,
} from '@milena/model';
import type { CallOrigin, ChannelFailure, Timers, TraceContext } from '@milena/platform';
import {
  UNKNOWN_IDENTITY,
  type MetadataLog,
  type MetadataLogListener,
  type ReplicaIdentity,
} from '@milena/raft-driver';

type ReplicaState = ReturnType<MetadataLog['describe']>['voters'][number];

interface Batch {
  readonly baseOffset: Offset;
  readonly lastOffset: Offset;
  readonly epoch: number;
  readonly records: readonly Buffer[];
  readonly callId?: string;
}

/** How long the fake quorum takes to commit. */
export const COMMIT_DELAY_MS = 2;

/** A metadata log without Raft. The test chooses the leader, and batches commit after a short delay or on demand. */
export class FakeQuorum {
  readonly #timers: Timers;
  readonly #members = new Map<number, FakeMetadataLog>();
  readonly batches: Batch[] = [];
  readonly traces: (TraceContext | undefined)[] = [];
  /** Nodes to which committed batches are not delivered. */
  readonly behind = new Set<number>();
  leader: LeaderInfo = { leaderId: undefined, epoch: 0 };
  /** When false, nothing commits until `commitAll`. */
  autoCommit = true;
  /** When true, appends are rejected, as when too many records are uncommitted. */
  isFull = false;
  /** When true, no majority confirms the leadership. */
  isCutOff = false;
  kraftVersion = 1;
  /** The voters that `describe` reports. */
  voterIds: readonly number[] = [];
  /** The observers that `describe` reports, with the wall time of their last Fetch in milliseconds, by id. */
  readonly lastFetchMs = new Map<number, number>();
  /** The error with which a kraft.version upgrade fails, if any. */
  kraftRejection: Failure | undefined;
  nextOffset = 0;
  #committed = 0;
  /** Offset of the first batch. */
  #start = 0;
  #epoch = 0;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  join(nodeId: number): FakeMetadataLog {
    const log = new FakeMetadataLog(this, nodeId);
    this.#members.set(nodeId, log);
    return log;
  }

  /** Offset up to which everything is committed, exclusive. */
  get committedEnd(): Offset {
    return offset((this.batches[this.#committed - 1]?.lastOffset ?? this.#start - 1) + 1);
  }

  /** Replaces the leader with `nodeId` in a new epoch. `keepTail` says whether uncommitted batches survive. */
  elect(nodeId: number, { keepTail = true } = {}): void {
    this.depose();
    if (!keepTail) this.batches.length = this.#committed;
    this.nextOffset = (this.batches.at(-1)?.lastOffset ?? this.#start - 1) + 1;
    this.commitAll();
    const startOffset = offset(this.nextOffset++);
    this.leader = { leaderId: nodeId, epoch: ++this.#epoch };
    this.#members.get(nodeId)?.listener?.onLeader(this.#epoch, startOffset);
  }

  /** Notifies a node that an election has begun or ended. */
  notifyElection(nodeId: number, isOpen: boolean): void {
    this.#members.get(nodeId)?.listener?.onElection(isOpen);
  }

  /** Starts all nodes from a snapshot. */
  load(id: OffsetAndEpoch, records: readonly Buffer[]): void {
    this.#start = id.offset;
    this.nextOffset = id.offset;
    const snapshot = { id, timestamp: timestampMs(0), batches: () => [{ records }] };
    for (const { listener } of this.#members.values()) Array.from(listener?.onSnapshot(snapshot) ?? []);
  }

  /** Makes the current leader resign, leaving the quorum without a leader. */
  depose(): void {
    const { leaderId, epoch } = this.leader;
    this.leader = { leaderId: undefined, epoch };
    if (leaderId !== undefined) this.#members.get(leaderId)?.listener?.onResigned(epoch);
  }

  append(epoch: number, values: readonly Uint8Array[], { trace, callId }: CallOrigin = {}) {
    if (this.isFull) return failure('THROTTLING_QUOTA_EXCEEDED', 'too many records are not committed');
    const baseOffset = offset(this.nextOffset);
    const lastOffset = offset(baseOffset + values.length - 1);
    this.nextOffset = lastOffset + 1;
    const records = values.map((value) => Buffer.from(value));
    this.batches.push({ baseOffset, lastOffset, epoch, records, ...(callId === undefined ? {} : { callId }) });
    this.traces.push(trace);
    this.#timers.after(COMMIT_DELAY_MS, () => this.autoCommit && this.commitAll());
    return success({ baseOffset, lastOffset });
  }

  commitAll(): void {
    this.commitBatches(Infinity);
  }

  /** Commits at most `count` batches. */
  commitBatches(count: number): void {
    for (const batch of this.batches.slice(this.#committed, this.#committed + count)) {
      this.#committed++;
      for (const [nodeId, { listener }] of this.#members) {
        if (this.behind.has(nodeId)) continue;
        Array.from(listener?.onCommitted({ ...batch, timestamp: timestampMs(0) }) ?? []);
        listener?.onDelivered(offset(batch.lastOffset + 1));
      }
    }
  }

  /** Breaks a replica's stream on the node `serverId`, by default the leader. */
  lose(replicaId: number, reason: ChannelFailure['reason'], serverId = this.leader.leaderId ?? -1): void {
    this.#members.get(serverId)?.listener?.onReplicaLost(replicaId, { reason, message: 'stream broke' });
  }
}

/** One node's view of the fake quorum. */
export class FakeMetadataLog implements MetadataLog {
  listener: MetadataLogListener | undefined;

  constructor(
    readonly quorum: FakeQuorum,
    readonly nodeId: number,
  ) {}

  leader(): LeaderInfo {
    return this.quorum.leader;
  }

  highWatermark(): Offset {
    return this.quorum.committedEnd;
  }

  logEndOffset(): Offset {
    return offset(this.quorum.nextOffset);
  }

  append(
    epoch: number,
    values: readonly Uint8Array[],
    origin?: CallOrigin,
  ): Result<{ baseOffset: Offset; lastOffset: Offset }> {
    const { leader } = this.quorum;
    if (leader.leaderId !== this.nodeId || leader.epoch !== epoch) return failure('NOT_CONTROLLER', 'not the leader');
    return this.quorum.append(epoch, values, origin);
  }

  subscribe(listener: MetadataLogListener): void {
    this.listener = listener;
  }

  identity(): ReplicaIdentity {
    return UNKNOWN_IDENTITY;
  }

  kraftVersion(): number {
    return this.quorum.kraftVersion;
  }

  upgradeKraftVersion({ version, validateOnly }: Parameters<MetadataLog['upgradeKraftVersion']>[0]): Result<void> {
    if (this.quorum.kraftRejection !== undefined) return { ok: false, error: this.quorum.kraftRejection };
    if (!validateOnly) this.quorum.kraftVersion = version;
    return success(undefined);
  }

  async confirmLeadership(): Promise<Result<void>> {
    return this.quorum.isCutOff ? failure('REQUEST_TIMED_OUT', 'no majority has fetched') : success(undefined);
  }

  resign(): void {
    this.quorum.depose();
  }

  createSnapshot(): Promise<Result<void>> {
    return Promise.resolve(failure('OPERATION_NOT_ATTEMPTED', 'the fake quorum keeps no snapshots'));
  }

  describe(): ReturnType<MetadataLog['describe']> {
    const { leaderId, epoch } = this.quorum.leader;
    const voters = this.quorum.voterIds.map((id) => ({ id }) as ReplicaState);
    const observers = Array.from(
      this.quorum.lastFetchMs,
      ([id, ms]) => ({ id, lastFetchTimestamp: timestampMs(ms) }) as ReplicaState,
    );
    return { leaderId, leaderEpoch: epoch, highWatermark: ZERO_OFFSET, voters, observers };
  }
}
