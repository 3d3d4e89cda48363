import type { Offset } from '@milena/model';
import type { ZnodeEvent } from './stored-znode';
import type {
  EndZookeeperSessionRecord,
  ZnodeRecord,
  ZnodeTransactionRecord,
  ZookeeperSessionRecord,
} from './znode-records';
import type { ZnodesImage } from './znodes-image';

/** The part of a delta that holds what ZooKeeper clients did. */
export class ZnodesDelta {
  /** What happened to znodes, in order. */
  readonly events: ZnodeEvent[] = [];

  constructor(private image: ZnodesImage) {}

  apply(): ZnodesImage {
    this.image = this.image.settled();
    return this.image;
  }

  /** `offset` is where the record stands, and so the id of a session that begins with it. */
  attachSession(record: ZookeeperSessionRecord, offset: Offset): void {
    this.image = this.image.withSession(record.sessionId ?? offset, record);
  }

  endSession({ sessionId }: EndZookeeperSessionRecord, offset: Offset): void {
    const moment = { zxid: offset + 1, timeMs: this.image.lastTimeMs };
    this.image = this.image.withoutSession(sessionId, moment, this.events);
  }

  transact({ timeMs, changes }: ZnodeTransactionRecord, offset: Offset): void {
    const moment = { zxid: offset + 1, timeMs };
    this.image = changes.reduce(
      (image, change) => image.changed(change, moment, this.events),
      this.image.drafted().withTime(timeMs),
    );
  }

  load(record: ZnodeRecord): void {
    this.image = this.image.loaded(record);
  }
}
