import { ByteWriter } from '@milena/bytes';
import { writeText } from '../jute/jute-writer';

/** Watch event types with their ZooKeeper wire ids. */
export const WATCH_EVENT_IDS = {
  NodeCreated: 1,
  NodeDeleted: 2,
  NodeDataChanged: 3,
  NodeChildrenChanged: 4,
} as const;

export type WatchEventType = keyof typeof WATCH_EVENT_IDS;

/** A watch notification for one client. */
export interface WatchEvent {
  readonly type: WatchEventType;
  readonly path: string;
}

const NOTIFICATION_XID = -1;
const SYNC_CONNECTED = 3;

/**
 * Encodes a watch event. The header has zxid -1, as in ZooKeeper before 3.9, so only replies advance the client's last
 * zxid. A connection that breaks between two events of one zxid then loses neither.
 */
export function encodeWatchEvent({ type, path }: WatchEvent): Buffer {
  const writer = new ByteWriter(32 + path.length);
  writer.int32(NOTIFICATION_XID);
  writer.int64(-1);
  writer.int32(0);
  writer.int32(WATCH_EVENT_IDS[type]);
  writer.int32(SYNC_CONNECTED);
  writeText(writer, path);
  return writer.finish();
}
