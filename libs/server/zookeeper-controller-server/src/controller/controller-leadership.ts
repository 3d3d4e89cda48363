import { createDelta, decodeMetadataRecord, type MetadataImage } from '@milena/metadata';
import { addOffset, failure, success, type Offset, type Result } from '@milena/model';
import type { CallOrigin, Platform, TraceContext } from '@milena/platform';
import type { CommittedBatch } from '@milena/raft-driver';
import { callTo, type MultiRequest } from '@milena/zookeeper';
import { changeWrites, intoMultis, type WriteContext, type WriteGroup } from '@milena/zookeeper-controller';
import type { TracedChange } from '../push/broker-pusher';
import type { NodeSession } from '../session/node-session';

/** Maximum number of changes queued for writing to ZooKeeper. */
const UNWRITTEN_MAX = 10_000;

/** The controller epoch that a broker won in the election. */
export interface WonEpoch {
  readonly epoch: number;
  /** Znode version of /controller_epoch until another broker wins. */
  readonly version: number;
}

/** A metadata batch that is written to ZooKeeper, with its image change. */
export interface WrittenChange {
  readonly batch: CommittedBatch;
  readonly change: TracedChange;
}

export interface ControllerLeadershipOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'tracer'>;
  readonly session: NodeSession;
  readonly won: WonEpoch;
  readonly context: WriteContext;
  /** The metadata loaded from ZooKeeper at the start of the leadership. */
  readonly image: MetadataImage;
  /** Called when ZooKeeper has committed a change: in order, and always asynchronously. */
  readonly onWritten: (written: WrittenChange) => void;
}

/**
 * The leadership of one active controller, for one controller epoch. It writes changes to ZooKeeper in order, one multi
 * at a time, so that no write follows a lost one. Any failed write ends the leadership, and the next controller reloads
 * the cluster.
 */
export class ControllerLeadership {
  /** Resolves with the reason when the leadership ends. */
  readonly over: Promise<string>;
  #latest: MetadataImage;
  #unwritten: (WrittenChange & { readonly groups: readonly WriteGroup[] })[] = [];
  #isWriting = false;
  #isOver = false;
  #resolveOver: (why: string) => void = () => undefined;

  constructor(private readonly options: ControllerLeadershipOptions) {
    this.#latest = options.image;
    this.over = new Promise((resolve) => (this.#resolveOver = resolve));
  }

  get epoch(): number {
    return this.options.won.epoch;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  get logEndOffset(): Offset {
    return addOffset(this.#latest.provenance.offset, 1);
  }

  /** Queues encoded metadata records for writing. See `MetadataLog.append`. */
  append(
    values: readonly Uint8Array[],
    { trace, callId }: CallOrigin,
  ): Result<{ readonly baseOffset: Offset; readonly lastOffset: Offset }> {
    if (this.#unwritten.length >= UNWRITTEN_MAX) {
      return failure('THROTTLING_QUOTA_EXCEEDED', 'too many metadata changes are waiting to be written to ZooKeeper');
    }
    const { platform, won, context } = this.options;
    const [baseOffset, records] = [this.logEndOffset, values.map((value) => Buffer.from(value))];
    const delta = createDelta(this.#latest);
    for (const [index, record] of records.entries()) {
      delta.replay(decodeMetadataRecord(record), addOffset(baseOffset, index), won.epoch);
    }
    const change = { delta, image: delta.apply(), ...(trace === undefined ? {} : { trace }) };
    const groups = [...changeWrites(change, context)];
    const multis = intoMultis(groups, won.version);
    if (!multis.ok) return multis;
    this.#latest = change.image;
    const lastOffset = addOffset(baseOffset, records.length - 1);
    const origin = { ...trace, ...(callId === undefined ? {} : { callId }) };
    const batch = { baseOffset, lastOffset, epoch: won.epoch, timestamp: platform.clock.wallMs(), records, ...origin };
    this.#unwritten.push({ batch, change, groups });
    this.#writeSoon();
    return success({ baseOffset, lastOffset });
  }

  /**
   * Writes the groups in order, one multi at a time. If one fails, ends the leadership and returns false. `causes` are
   * the traces that the write belongs to.
   */
  async write(groups: Iterable<WriteGroup>, causes: readonly TraceContext[] = []): Promise<boolean> {
    const { platform, won } = this.options;
    const multis = intoMultis(groups, won.version);
    if (!multis.ok) this.end(multis.error.message);
    if (!multis.ok || multis.value.length === 0) return !this.#isOver;
    const [parent, ...links] = causes;
    const attributes = { 'milena.zookeeper.multis': multis.value.length };
    const span = parent && platform.tracer.startSpan('write metadata to ZooKeeper', { parent, links, attributes });
    for (const multi of multis.value) await this.#writeOne(multi);
    span?.end(this.#isOver ? 'controller leadership ended' : undefined);
    return !this.#isOver;
  }

  async #writeOne(multi: MultiRequest): Promise<void> {
    if (this.#isOver) return;
    const taken = await this.options.session.request(callTo.transaction(multi));
    if (!taken.ok) this.end(`${taken.error} at ${multi.steps[taken.step ?? 0]?.path}`);
  }

  end(why: string): void {
    this.#isOver = true;
    this.#unwritten = [];
    this.#resolveOver(why);
  }

  #writeSoon(): void {
    if (this.#isWriting) return;
    this.#isWriting = true;
    this.options.platform.timers.after(0, () => void this.#writeAll());
  }

  async #writeAll(): Promise<void> {
    while (this.#unwritten.length > 0) {
      const changes = this.#unwritten.splice(0);
      const causes = changes.flatMap(({ change: { trace } }) => (trace === undefined ? [] : [trace]));
      const groups = changes.flatMap((written) => written.groups);
      if (!(await this.write(groups, causes))) return;
      for (const written of changes) this.options.onWritten(written);
    }
    this.#isWriting = false;
  }
}
