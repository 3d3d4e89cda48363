import { createDelta, decodeMetadataRecord, type MetadataImage } from '@milena/metadata';
import { addOffset, failure, success, type Offset, type Result } from '@milena/model';
import type { CallOrigin, Platform } from '@milena/platform';
import type { CommittedBatch } from '@milena/raft-driver';
import { changeWrites, intoMultis, type WriteContext, type WriteGroup } from '@milena/zookeeper-controller';
import type { TracedChange } from '../push/broker-pusher';
import type { NodeSession } from '../session/node-session';
import { FencedWriter } from './fenced-writer';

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
 * at a time, so that no write follows a lost one. A rejected write ends the leadership, and the next controller reloads
 * the cluster.
 */
export class ControllerLeadership extends FencedWriter {
  #latest: MetadataImage;
  #unwritten: (WrittenChange & { readonly groups: readonly WriteGroup[] })[] = [];
  #isWriting = false;

  constructor(private readonly options: ControllerLeadershipOptions) {
    super(options.platform.tracer, options.session, options.won.version);
    this.#latest = options.image;
  }

  get epoch(): number {
    return this.options.won.epoch;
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
    const baseOffset = this.logEndOffset;
    const records = values.map((value) => Buffer.from(value));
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

  override end(reason: string): void {
    super.end(reason);
    this.#unwritten = [];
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
