import { runAtOnce, type Offset, type Steps } from '@milena/model';
import type { ZnodeEvent } from './stored-znode';
import type {
  EndZookeeperSessionRecord,
  ZnodeRecord,
  ZnodeTransactionRecord,
  ZookeeperSessionRecord,
} from './znode-records';
import { ZNODES_PER_STEP, type ZnodesEditor } from './znodes-editor';
import type { ZnodesImage } from './znodes-image';

/** A record that changes any number of znodes. */
type ChangeRecord = ZnodeTransactionRecord | EndZookeeperSessionRecord;

/** The outcome of a batch that was replayed ahead. The zxid of the record at index `i` is `-(i + 1)` in it. */
interface PreparedReplay {
  readonly records: readonly ChangeRecord[];
  readonly editor: ZnodesEditor<ZnodesImage>;
  readonly image: ZnodesImage;
  readonly events: readonly ZnodeEvent[];
}

/** The batch that was last prepared on top of an image. Any delta that replays the batch on that image takes it. */
const preparedReplays = new WeakMap<ZnodesImage, PreparedReplay>();

/** The part of a metadata delta that holds znodes and ZooKeeper sessions. */
export class ZnodesDelta {
  /** The changes to znodes, in order. */
  readonly events: ZnodeEvent[] = [];
  /** Holds the changes that `image` does not have yet. */
  #editor: ZnodesEditor<ZnodesImage> | undefined;
  /** The records to come that a prepared replay has covered. */
  #coveredRecords = 0;

  constructor(private image: ZnodesImage) {}

  apply(): ZnodesImage {
    this.image = this.#editor?.finish() ?? this.image;
    this.#editor = undefined;
    return this.image;
  }

  /** Replays a session record. For a new session, the record's `offset` becomes the session id. */
  attachSession(record: ZookeeperSessionRecord, offset: Offset): void {
    this.image = this.apply().withSession(record.sessionId ?? offset, record);
  }

  /** See `MetadataDelta.prepare`. */
  *prepare(records: readonly { readonly type: string }[]): Steps {
    if (!records.every(isChangeRecord) || this.#changeCount(records) <= ZNODES_PER_STEP) return;
    yield;
    if (this.#editor !== undefined) this.image = yield* this.#editor.finishInSteps();
    this.#editor = undefined;
    const editor = this.image.edit();
    const events: ZnodeEvent[] = [];
    let countInStep = 0;
    for (const [index, record] of records.entries()) {
      yield* replay(editor, record, -(index + 1), events);
      countInStep += this.#changeCount([record]);
      if (countInStep < ZNODES_PER_STEP) continue;
      countInStep = 0;
      yield;
    }
    const image = yield* editor.finishInSteps();
    preparedReplays.set(this.image, { records, editor, image, events });
  }

  change(record: ChangeRecord, offset: Offset): void {
    if (this.#editor === undefined && this.#coveredRecords === 0) this.#takePrepared(record, offset);
    if (this.#coveredRecords > 0) this.#coveredRecords -= 1;
    else runAtOnce(replay((this.#editor ??= this.image.edit()), record, offset + 1, this.events));
  }

  load(record: ZnodeRecord): void {
    this.image = this.apply().loaded(record);
  }

  #takePrepared(first: ChangeRecord, baseOffset: Offset): void {
    const prepared = preparedReplays.get(this.image);
    if (prepared?.records[0] !== first) return;
    preparedReplays.delete(this.image);
    prepared.editor.renumber((zxid) => (zxid < 0 ? baseOffset - zxid : zxid));
    this.image = prepared.image;
    for (const event of prepared.events) this.events.push(event);
    this.#coveredRecords = prepared.records.length;
  }

  #changeCount(records: readonly ChangeRecord[]): number {
    const countOf = (record: ChangeRecord): number =>
      record.type === 'ZnodeTransactionRecord'
        ? record.changes.length
        : (this.#editor?.ephemeralCountOf(record.sessionId) ??
          this.image.session(record.sessionId)?.ephemerals.size ??
          0);
    return records.reduce((sum, record) => sum + countOf(record), 0);
  }
}

function isChangeRecord(record: { readonly type: string }): record is ChangeRecord {
  return record.type === 'ZnodeTransactionRecord' || record.type === 'EndZookeeperSessionRecord';
}

function* replay(editor: ZnodesEditor<ZnodesImage>, record: ChangeRecord, zxid: number, events: ZnodeEvent[]): Steps {
  if (record.type === 'EndZookeeperSessionRecord')
    return yield* editor.endSession(record.sessionId, { zxid, timeMs: editor.lastTimeMs }, events);
  const moment = { zxid, timeMs: record.timeMs };
  editor.lastTimeMs = record.timeMs;
  for (const [index, change] of record.changes.entries()) {
    if (index > 0 && index % ZNODES_PER_STEP === 0) yield;
    editor.change(change, moment, events);
  }
}
