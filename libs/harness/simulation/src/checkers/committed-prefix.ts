import { crc32c } from '@milena/bytes';
import type { CommittedBatch } from '@milena/raft-driver';
import type { World } from '../world';

interface Committed {
  readonly lastOffset: number;
  readonly epoch: number;
  readonly digest: number;
}

/**
 * Checks R4, R5 and R11: all nodes receive the same committed batches at the same offsets, for the whole run. Each
 * incarnation of a node receives them again from the log start.
 */
export class CommittedPrefix {
  /** Committed batches by base offset, in order of first delivery. */
  readonly #batches = new Map<number, Committed>();

  #last: Committed | undefined;

  constructor(
    private readonly world: World,
    /** Called for each batch when it is first delivered to any node. */
    private readonly onFirst: (batch: CommittedBatch) => void = () => undefined,
  ) {}

  /** The latest batch that was delivered to any node. */
  get last(): { readonly lastOffset: number; readonly epoch: number } | undefined {
    return this.#last;
  }

  /** Returns the callbacks that check the deliveries to one incarnation of a node. */
  follow(node: string): { loadedUpTo(endOffset: number): void; deliver(batch: CommittedBatch): void } {
    let next = 0;
    const expected = this.#batches;
    return {
      loadedUpTo: (endOffset) => {
        if (endOffset < next)
          this.world.violated('R5 order', `${node} at offset ${next} loaded a snapshot ending at ${endOffset}`);
        next = endOffset;
      },
      deliver: (batch) => {
        const { baseOffset, lastOffset, epoch, records } = batch;
        if (baseOffset < next)
          this.world.violated('R5 order', `${node} received offset ${baseOffset}, expected ${next}`);
        for (const [missing] of this.#between(next, baseOffset)) {
          this.world.violated('R4 committed prefix', `${node} received offset ${baseOffset} but skipped ${missing}`);
        }
        next = lastOffset + 1;
        const seen: Committed = { lastOffset, epoch, digest: digestOf(records) };
        const before = expected.get(baseOffset);
        if (before === undefined) {
          expected.set(baseOffset, seen);
          this.#last = seen;
          this.onFirst(batch);
          return;
        }
        if (before.lastOffset !== lastOffset || before.epoch !== epoch || before.digest !== seen.digest) {
          const was = JSON.stringify(before);
          const is = JSON.stringify(seen);
          this.world.violated('R4 committed prefix', `${node} received ${is} at ${baseOffset}, another node ${was}`);
        }
      },
    };
  }

  /** Committed batches that begin in [from, to). */
  *#between(from: number, to: number): Iterable<[number, Committed]> {
    if (to === from) return;
    for (const entry of this.#batches) if (entry[0] >= from && entry[0] < to) yield entry;
  }

  /** End offset of the last batch that was delivered to any node. */
  get endOffset(): number {
    let end = 0;
    for (const { lastOffset } of this.#batches.values()) end = Math.max(end, lastOffset + 1);
    return end;
  }

  get size(): number {
    return this.#batches.size;
  }
}

function digestOf(records: readonly Buffer[]): number {
  let digest = records.length;
  for (const record of records) digest = Math.imul(digest ^ crc32c(record), 0x01000193) >>> 0;
  return digest;
}
