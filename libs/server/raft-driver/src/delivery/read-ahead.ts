import { unlessMalformed } from '@milena/bytes';
import { readHistoryRpc } from '@milena/cluster-protocol';
import { createChannelCache, type ChannelCache } from '@milena/controller-client';
import { addOffset, type Endpoint, type Offset } from '@milena/model';
import { BackgroundTask, type Connector, type TaskPlatform } from '@milena/platform';
import { batchesOf, verifyCrc, type BatchView } from '@milena/record-batch';
import type { DeliveredEnd, ListenerProgress } from './listener-progress';

/** How long a flush or a write of quorum-state may take before the listeners stop waiting for it. */
const DISK_WAIT_MS_MAX = 500;
const POLL_MS = 100;
const CALL_TIMEOUT_MS = 2_000;
/** A voter that has had nothing new for this long may be stalled or cut off too. Even an idle quorum commits sooner. */
const QUIET_MS_MAX = 600;

/** Options of `ReadAhead`. */
export interface ReadAheadOptions {
  readonly platform: TaskPlatform;
  readonly connector: Connector;
  /** The endpoints of the other voters. */
  voters(): readonly Endpoint[];
  /** Whether the write buffer is full, so that the replica does not fetch. */
  isBufferFull(): boolean;
  /** The listeners with `readsAhead` that have been given everything that this node has. */
  waiting(): readonly ListenerProgress[];
  /** Called after a listener was supplied with batches. */
  onRead(): void;
}

/**
 * Reads committed batches from other voters while this replica waits for its disk, for the listeners with `readsAhead`
 * (decision 98). The batches bypass the local log and the state machine, so they acknowledge nothing.
 */
export class ReadAhead {
  readonly #task: BackgroundTask;
  readonly #channels: ChannelCache;
  /** The start times of the disk operations that the replica waits for. */
  readonly #waits = new Set<{ readonly sinceMs: number }>();
  #turn = 0;
  #lastReadMs = -Infinity;

  constructor(private readonly options: ReadAheadOptions) {
    this.#channels = createChannelCache({ connector: options.connector, purpose: 'read-ahead' });
    this.#task = new BackgroundTask(options.platform, { name: 'metadata-read-ahead', run: () => this.#poll() });
  }

  /** Notes a disk operation until whose end the replica fetches no records. Returns `operation`. */
  waitsFor<T>(operation: Promise<T>): Promise<T> {
    const wait = { sinceMs: this.#nowMs };
    const end = (): void => void this.#waits.delete(wait);
    this.#waits.add(wait);
    operation.then(end, end);
    return operation;
  }

  /** Starts reading if the disk holds the replica back. Call it after each input of the state machine. */
  check(): void {
    if (!this.#task.isBusy && this.#isHeldBack && this.options.waiting().length > 0) this.#task.trigger();
  }

  close(): void {
    this.#task.close();
    this.#channels.close();
  }

  get #nowMs(): number {
    return this.options.platform.clock.monotonicMs();
  }

  get #isHeldBack(): boolean {
    const [oldest] = this.#waits;
    return (oldest !== undefined && this.#nowMs - oldest.sinceMs >= DISK_WAIT_MS_MAX) || this.options.isBufferFull();
  }

  async #poll(): Promise<void> {
    const voters = this.options.voters();
    const voter = voters[this.#turn % voters.length];
    if (voter === undefined || !this.#isHeldBack) return;
    let hasRead = false;
    for (const progress of this.options.waiting()) {
      const end = progress.deliveredEnd;
      const batches = end === undefined ? [] : await this.#readAfter(voter, end);
      if (batches.length === 0) continue;
      hasRead = true;
      progress.supply(batches);
      this.options.onRead();
    }
    if (hasRead) this.#lastReadMs = this.#nowMs;
    else if (this.#nowMs - this.#lastReadMs >= QUIET_MS_MAX) this.#turn += 1;
    this.#task.trigger(hasRead ? 0 : POLL_MS);
  }

  /** Returns the batches after `end`, if the voter's log is the one that was delivered: not a new or a recovered one. */
  async #readAfter(voter: Endpoint, end: DeliveredEnd): Promise<readonly BatchView[]> {
    const batches = await this.#read(voter, end.offset);
    let previous = { nextOffset: end.offset, partitionLeaderEpoch: end.epoch };
    for (const { header, bytes } of batches) {
      const isNext =
        header.baseOffset === previous.nextOffset && header.partitionLeaderEpoch >= previous.partitionLeaderEpoch;
      if (!isNext || !verifyCrc(bytes)) return [];
      previous = header;
    }
    if (batches.length === 0) return [];
    const [last] = await this.#read(voter, addOffset(end.offset, -1));
    const isSameLog = last?.header.partitionLeaderEpoch === end.epoch && last.header.maxTimestamp === end.timestamp;
    return isSameLog ? batches : [];
  }

  async #read(voter: Endpoint, from: Offset): Promise<readonly BatchView[]> {
    if (this.#task.isClosed) return [];
    const request = readHistoryRpc.encodeRequest(from);
    const outcome = await this.#channels.unary(voter, readHistoryRpc.method, request, { timeoutMs: CALL_TIMEOUT_MS });
    if (outcome.ok)
      return unlessMalformed(() => [...batchesOf(Buffer.from(readHistoryRpc.decodeResponse(outcome.value)))]) ?? [];
    this.#task.fail(outcome.error.message);
    return [];
  }
}
