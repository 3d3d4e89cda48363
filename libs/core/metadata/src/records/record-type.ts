import type { Offset } from '@milena/model';
import type { RecordMessage } from '../codec/record-message';

/** Everything that the metadata log needs for one type of record. `Draft` is the state that its replay changes. */
export interface RecordType<R, Draft> {
  /** The type id in the record's frame. Ids below 100 are Kafka's; the others are Milena's own. */
  readonly id: number;
  readonly message: RecordMessage<R>;
  /** A hand-written codec for common values, with the same bytes as `message`. It returns undefined for other values. */
  readonly fastPath?: {
    readonly encode: (record: R) => Uint8Array | undefined;
    readonly decode: (bytes: Buffer) => R | undefined;
  };
  /** Applies the record at `offset`. Throws InvariantViolation if the record is inconsistent with the state. */
  readonly replay: (draft: Draft, record: R, offset: Offset) => void;
}

/** A table with one entry for each member of the union `R`. */
export type RecordTypes<R extends { readonly type: string }, Draft> = {
  readonly [Type in R['type']]: RecordType<Extract<R, { readonly type: Type }>, Draft>;
};

/** A table with one entry for each field of `Parts`, so that an image can hold no state that snapshots omit. */
export type PartTable<Parts, R> = {
  readonly [Name in keyof Parts]: {
    /** The value before the first record. */
    readonly empty: Parts[Name];
    /** The records that re-create the value from `empty`. Their order must depend only on the content. */
    readonly snapshot: (part: Parts[Name]) => Iterable<R>;
  };
};
