import type { ByteWriter } from '@milena/bytes';

/** ZooKeeper's Stat, the metadata of a znode: 68 bytes on the wire. A zxid is a log offset plus one. */
export interface ZnodeStat {
  /** zxid that created the znode. */
  readonly czxid: number;
  /** zxid that last changed the znode's data. */
  readonly mzxid: number;
  /** Creation time, in ms since the Unix epoch. */
  readonly ctimeMs: number;
  /** Time of the last data change, in ms since the Unix epoch. */
  readonly mtimeMs: number;
  /** Number of changes to the znode's data. */
  readonly version: number;
  /** Number of child creations and deletions. */
  readonly cversion: number;
  /** Number of changes to the znode's ACL. */
  readonly aversion: number;
  /** Id of the session that owns an ephemeral znode; otherwise 0n. */
  readonly ephemeralOwner: bigint;
  readonly dataLength: number;
  readonly numChildren: number;
  /** zxid that last created or deleted a child; initially the znode's czxid. */
  readonly pzxid: number;
}

export function writeStat(writer: ByteWriter, stat: ZnodeStat): void {
  writer.int64(stat.czxid);
  writer.int64(stat.mzxid);
  writer.int64(stat.ctimeMs);
  writer.int64(stat.mtimeMs);
  writer.int32(stat.version);
  writer.int32(stat.cversion);
  writer.int32(stat.aversion);
  writer.bigInt64(stat.ephemeralOwner);
  writer.int32(stat.dataLength);
  writer.int32(stat.numChildren);
  writer.int64(stat.pzxid);
}
