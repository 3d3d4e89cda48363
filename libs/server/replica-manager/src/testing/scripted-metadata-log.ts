import {
  createDelta,
  emptyImage,
  encodeMetadataRecord,
  type MetadataImage,
  type MetadataRecord,
} from '@milena/metadata';
import { addOffset, failure, offset, timestampMs, ZERO_OFFSET, type Offset } from '@milena/model';
import type { Timers } from '@milena/platform';
import { UNKNOWN_IDENTITY, type CommittedBatch, type MetadataLog, type MetadataLogListener } from '@milena/raft-driver';

const EPOCH = 1;

interface Subscriber {
  readonly listener: MetadataLogListener;
  /** The remaining steps of the batch that the listener is applying. */
  steps: Iterator<void> | undefined;
  readonly isAlive: () => boolean;
  next: number;
  isHeld: boolean;
}

/** A metadata log that a spec writes to. Appended records are committed at once and delivered 1 ms later. */
export class ScriptedMetadataLog {
  readonly #batches: CommittedBatch[] = [];
  readonly #subscribers = new Map<number, Subscriber>();
  #endOffset: Offset = ZERO_OFFSET;
  #image = emptyImage;

  constructor(private readonly timers: Timers) {}

  /** The metadata image with all appended records applied. */
  get image(): MetadataImage {
    return this.#image;
  }

  append(records: readonly MetadataRecord[]): { readonly baseOffset: Offset; readonly lastOffset: Offset } {
    const baseOffset = this.#endOffset;
    const lastOffset = addOffset(baseOffset, records.length - 1);
    const delta = createDelta(this.#image);
    for (const [index, record] of records.entries()) delta.replay(record, addOffset(baseOffset, index), EPOCH);
    this.#image = delta.apply();
    this.#endOffset = addOffset(lastOffset, 1);
    const values = records.map((record) => encodeMetadataRecord(record));
    this.#batches.push({ baseOffset, lastOffset, epoch: EPOCH, timestamp: timestampMs(0), records: values });
    this.#deliverSoon();
    return { baseOffset, lastOffset };
  }

  /** Pauses or resumes the delivery of records to a node. */
  hold(nodeId: number, isHeld: boolean): void {
    const subscriber = this.#subscribers.get(nodeId);
    if (subscriber !== undefined) subscriber.isHeld = isHeld;
    this.#deliverSoon();
  }

  /** Returns one node's view of the log. Deliveries stop when `isAlive` returns false. */
  view(nodeId: number, isAlive: () => boolean): MetadataLog {
    return {
      nodeId,
      leader: () => ({ leaderId: 101, epoch: EPOCH }),
      highWatermark: () => this.#endOffset,
      logEndOffset: () => this.#endOffset,
      append: () => failure('NOT_CONTROLLER', 'a broker only observes'),
      identity: () => UNKNOWN_IDENTITY,
      kraftVersion: () => 1,
      upgradeKraftVersion: () => failure('NOT_CONTROLLER', 'a broker only observes'),
      confirmLeadership: () => Promise.resolve(failure('NOT_CONTROLLER', 'a broker only observes')),
      resign() {
        // A broker is only an observer of the quorum.
      },
      createSnapshot: () => Promise.resolve(failure('OPERATION_NOT_ATTEMPTED', 'the script keeps no snapshots')),
      describe: () => ({
        leaderId: 101,
        leaderEpoch: EPOCH,
        highWatermark: offset(0),
        voters: [],
        observers: [],
      }),
      subscribe: (listener) => {
        this.#subscribers.set(nodeId, { listener, steps: undefined, isAlive, next: 0, isHeld: false });
        this.#deliverSoon();
      },
    };
  }

  #deliverSoon(): void {
    this.timers.after(1, () => {
      for (const subscriber of [...this.#subscribers.values()]) {
        while (subscriber.isAlive() && !subscriber.isHeld) {
          if (subscriber.steps?.next().done === false) {
            this.#deliverSoon();
            break;
          }
          const batch = this.#batches[subscriber.next];
          if (batch === undefined) break;
          subscriber.next += 1;
          subscriber.steps = (subscriber.listener.onCommitted(batch) ?? [])[Symbol.iterator]();
        }
      }
    });
  }
}
