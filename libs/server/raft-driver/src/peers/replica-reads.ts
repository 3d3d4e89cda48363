import type { DiskQueue } from '@milena/disk-queue';
import type { OffsetAndEpoch } from '@milena/model';
import { ConcurrencyLimiter } from '@milena/platform';
import type { RaftLog, RaftResponse } from '@milena/raft';

export interface ReplicaReadsOptions {
  readonly queue: DiskQueue;
  readonly log: RaftLog;
  /** Returns the epoch that this node leads; undefined if it is not the leader or has stopped. */
  leaderEpoch(): number | undefined;
  /** Called when a read fails. */
  onFatal(error: unknown): void;
}

/**
 * Reads the records and snapshot chunks that a leader sends, without blocking. The state machine handles each request at
 * once, but only passes these bytes on. If they are not in memory it gets a placeholder, and the response waits for them.
 */
export class ReplicaReads {
  /** The log for the state machine. */
  readonly log: RaftLog;
  /** The read of each placeholder. It resolves to undefined if the bytes can no longer be sent. */
  readonly #pending = new WeakMap<Uint8Array, Promise<Buffer | undefined>>();
  /** A read occupies a thread of the pool for as long as the disk is frozen, and replicas repeat their requests. */
  readonly #limiter = new ConcurrencyLimiter(() => 1);

  constructor(private readonly options: ReplicaReadsOptions) {
    const { log } = options;
    const has = (id: OffsetAndEpoch): boolean => log.snapshotSize(id) !== undefined;
    this.log = {
      ...log,
      read: (from, maxBytes) => this.#read(() => (from >= log.startOffset() ? log.read(from, maxBytes) : undefined)),
      readSnapshot: (id, at, maxBytes) => this.#read(() => (has(id) ? log.readSnapshot(id, at, maxBytes) : undefined)),
    };
  }

  /** Calls `send` with the complete response: at once, unless it has a placeholder. */
  complete(response: RaftResponse, send: (response: RaftResponse) => void): void {
    if (response.type !== 'fetch' && response.type !== 'fetchSnapshot') return send(response);
    const reading = this.#pending.get(response.type === 'fetch' ? response.records : response.bytes);
    if (reading === undefined) return send(response);
    // An empty response without an error would mean that the replica has caught up.
    const error = response.type === 'fetch' ? 'OFFSET_OUT_OF_RANGE' : 'SNAPSHOT_NOT_FOUND';
    reading
      .then((bytes) => {
        if (bytes === undefined) send({ ...response, error });
        else send(response.type === 'fetch' ? { ...response, records: bytes } : { ...response, bytes });
      })
      .catch(this.options.onFatal);
  }

  #read(read: () => Buffer | undefined): Buffer {
    const { queue, leaderEpoch, onFatal } = this.options;
    const epoch = leaderEpoch();
    // A leader does not truncate its log, so the records are the same for as long as its epoch lasts.
    const start = () => queue.withoutBlocking(() => (leaderEpoch() === epoch ? read() : undefined));
    const isBusy = this.#limiter.running > 0;
    const first = isBusy ? queue.ifCached(read) : start();
    if (first !== undefined && !(first instanceof Promise)) return first;
    const placeholder = Buffer.alloc(0);
    const reading = this.#limiter.run(async () => first ?? start());
    this.#pending.set(
      placeholder,
      reading.catch((error: unknown) => void onFatal(error)),
    );
    return placeholder;
  }
}
