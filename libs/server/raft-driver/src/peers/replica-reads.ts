import { peekSteps, runSteps, unlessStale, type ReadSteps } from '@milena/log-store';
import { ConcurrencyLimiter } from '@milena/platform';
import type { RaftLog, RaftResponse } from '@milena/raft';
import type { MetadataRaftLog } from '../log/metadata-raft-log';

export interface ReplicaReadsOptions {
  readonly log: MetadataRaftLog;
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
    this.log = {
      ...log,
      read: (from, maxBytes) => this.#read(() => log.records(from, maxBytes)),
      readSnapshot: (id, at, maxBytes) => this.#read(() => log.snapshotChunk(id, at, maxBytes)),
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

  #read(read: () => ReadSteps<Buffer | undefined>): Buffer {
    const { leaderEpoch, onFatal } = this.options;
    const epoch = leaderEpoch();
    // A leader does not truncate its log, so the records are the same for as long as its epoch lasts.
    const start = () => runSteps(unlessStale(() => leaderEpoch() !== epoch, read()));
    const first = this.#limiter.running > 0 ? peekSteps(read()) : start();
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
