import type { Offset, Result } from '@milena/model';
import type { CallOrigin } from '@milena/platform';

/** The records of one batch and their position in the log. */
export interface ReplayedBatch<R> {
  readonly records: readonly R[];
  /** Offset of the first record. The others have consecutive offsets. */
  readonly baseOffset: Offset;
  /** Leader epoch in which the batch was written. */
  readonly epoch: number;
}

/**
 * A replicated state machine: its state is the result of replaying its records in order. `Written` is the form in which
 * a record is appended to the log and `Read` the form in which it is read back: bytes, or a key and a value.
 */
export interface StateMachine<State, R, Written = Uint8Array, Read = Buffer> {
  readonly initial: State;
  /** Returns the state after the batch. It must not modify `state`, which may be needed for a rollback. */
  replay(state: State, batch: ReplayedBatch<R>): State;
  encode(record: R): Written;
  /** Decodes the values of one batch, as written by `encode`. Throws on any other input. */
  decode(values: readonly Read[]): readonly R[];
  /** Classifies the call that produced these records for the retry cache. */
  memoryOf(records: readonly R[]): CallMemory;
}

/** How a call is accounted for in the cache of recent calls. */
export interface CallMemory {
  /** Each kind has its own cache, so that calls of one kind never evict those of another. */
  readonly kind: string;
  /** The memory that the cached call retains, measured in records of typical size. */
  readonly cost: number;
}

/** The offsets at which a decision's records were appended, both inclusive. */
export interface AppendedRange {
  readonly baseOffset: Offset;
  readonly lastOffset: Offset;
}

/**
 * The result of a decide function: records to append as one atomic batch, and the response to send once they are
 * committed.
 */
export interface Decision<R, Response> {
  readonly records: readonly R[];
  /** Builds the response. `appended` is undefined if there are no records. */
  respond(appended: AppendedRange | undefined): Response;
}

/**
 * Decides a request against a state. A retried call whose records are already in the log is decided again against its
 * original state, only to rebuild the response. `after` is passed only in that case and is the state after those
 * records.
 */
export type Decide<State, R, Response> = (state: State, after?: State) => Decision<R, Response>;

/** The log that orders and replicates records. */
export interface ReplicatedLog<Written = Uint8Array> {
  /**
   * Appends one atomic batch. The commit is reported later, never during this call. An error means that nothing was
   * appended.
   */
  append(epoch: number, values: readonly Written[], origin?: CallOrigin): Result<AppendedRange>;
}

/** A committed batch as the log delivers it. */
export interface CommittedValues<Read = Buffer> {
  readonly baseOffset: Offset;
  readonly lastOffset: Offset;
  readonly epoch: number;
  readonly records: readonly Read[];
  /** Id of the call that produced the batch, as passed to `append`. */
  readonly callId?: string;
}
