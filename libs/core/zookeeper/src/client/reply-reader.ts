import { MalformedInput, type ByteReader } from '@milena/bytes';
import { readText } from '../jute/jute-reader';
import { WATCH_EVENT_IDS, type WatchEvent, type WatchEventType } from '../protocol/watch-event';
import type { ZnodeStat } from '../protocol/znode-stat';

/** Header of every server packet after the handshake. */
export interface ReplyHeader {
  /** The xid of the request that this reply is for; -1 for a watch event. */
  readonly xid: number;
  /** Last zxid that the server had applied when it replied. */
  readonly zxid: number;
  /** Error code. A body follows only if it is 0. */
  readonly error: number;
}

const EVENT_TYPES = new Map<number, WatchEventType>(
  Object.entries(WATCH_EVENT_IDS).map(([type, id]) => [id, type as WatchEventType]),
);

/** Reads a reply header. Throws MalformedInput, like all readers in this file. */
export function readReplyHeader(reader: ByteReader): ReplyHeader {
  return { xid: reader.int32(), zxid: reader.int64(), error: reader.int32() };
}

/** Reads the body of a watch notification. */
export function readWatchEvent(reader: ByteReader): WatchEvent {
  const id = reader.int32();
  reader.int32();
  const type = EVENT_TYPES.get(id);
  if (type === undefined) throw new MalformedInput(`unknown watch event type ${id}`);
  return { type, path: readText(reader) };
}

/** Reads a Stat. */
export function readStat(reader: ByteReader): ZnodeStat {
  return {
    czxid: reader.int64(),
    mzxid: reader.int64(),
    ctimeMs: reader.int64(),
    mtimeMs: reader.int64(),
    version: reader.int32(),
    cversion: reader.int32(),
    aversion: reader.int32(),
    ephemeralOwner: reader.bigInt64(),
    dataLength: reader.int32(),
    numChildren: reader.int32(),
    pzxid: reader.int64(),
  };
}
