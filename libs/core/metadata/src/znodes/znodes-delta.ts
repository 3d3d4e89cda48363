import type { Offset } from '@milena/model';
import type { ZnodeEvent } from './stored-znode';
import type {
  EndZookeeperSessionRecord,
  ZnodeRecord,
  ZnodeTransactionRecord,
  ZookeeperSessionRecord,
} from './znode-records';
import type { ZnodesEditor } from './znodes-editor';
import type { ZnodesImage } from './znodes-image';

/** The part of a metadata delta that holds znodes and ZooKeeper sessions. */
export class ZnodesDelta {
  /** The changes to znodes, in order. */
  readonly events: ZnodeEvent[] = [];
  /** Holds the changes that `image` does not have yet. */
  #editor: ZnodesEditor<ZnodesImage> | undefined;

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

  endSession({ sessionId }: EndZookeeperSessionRecord, offset: Offset): void {
    this.#editor ??= this.image.edit();
    this.#editor.endSession(sessionId, { zxid: offset + 1, timeMs: this.#editor.lastTimeMs }, this.events);
  }

  transact({ timeMs, changes }: ZnodeTransactionRecord, offset: Offset): void {
    const moment = { zxid: offset + 1, timeMs };
    this.#editor ??= this.image.edit();
    this.#editor.lastTimeMs = timeMs;
    for (const change of changes) this.#editor.change(change, moment, this.events);
  }

  load(record: ZnodeRecord): void {
    this.image = this.apply().loaded(record);
  }
}
