import type { AppendOutcome } from '@milena/kafka-client';
import type { Failure, Result } from '@milena/model';
import type { TraceContext } from '@milena/platform';

/** A record of the schemas topic. A null value is a tombstone. */
export interface SchemaLogRecord {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
}

/** Builds a state, such as the registry's image, from the records of the schemas topic. */
export interface SchemaLogConsumer<State> {
  /** Returns an empty state. The log calls this again whenever it must read the topic from its beginning. */
  createState(): State;
  /** Applies a record in place. The calls for one batch are synchronous. The buffers must not be retained. */
  apply(state: State, record: SchemaLogRecord & { readonly offset: number }): void;
}

/** A state, and the offset up to which the topic had been applied to it. Later records still change `state`. */
export interface SchemaLogView<State> {
  readonly state: State;
  readonly endOffset: number;
}

/**
 * The schemas topic as a log with compare-and-append (decision 84). A writer calls `catchUp`, decides, and appends at the
 * `endOffset` that it got. After `conflict` or `unknown` it starts again with `catchUp`.
 */
export interface SchemaLog<State> {
  /** The latest state, which may lag behind the topic; undefined until the topic has been read to its end once. */
  readonly view: SchemaLogView<State> | undefined;
  /** Why the log cannot follow the topic or must not write to it; undefined if it is healthy. */
  readonly problem: Failure | undefined;
  /** Whether the topic is not protected from deletion because the registry lacks ALTER_CONFIGS on it. */
  readonly isProtectionDenied: boolean;
  /**
   * Resolves when the state has every record that any instance had acknowledged before this call. Concurrent calls share
   * their requests. Fails if that cannot be established within the log's timeout.
   */
  catchUp(): Promise<Result<SchemaLogView<State>>>;
  /**
   * Appends the records as one atomic batch if the log ends at `expectedOffset`. After `appended` and `conflict` it waits,
   * at most for the log's timeout, until the state has the batch at that offset. A failure means that nothing was appended,
   * e.g. INVALID_CONFIG if the topic is unsafe, or MESSAGE_TOO_LARGE.
   */
  append(
    records: readonly SchemaLogRecord[],
    expectedOffset: number,
    trace?: TraceContext,
  ): Promise<Result<AppendOutcome>>;
}
