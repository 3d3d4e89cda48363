import { ByteReader } from '@milena/bytes';
import { shareSnapshotKey, shareSnapshotValue, shareUpdateKey, shareUpdateValue } from '@milena/kafka-protocol';
import { invariant, type KeyedBytes } from '@milena/model';
import type { ShareStateRecord } from './share-state-record';
import { stateBatchesFromWire, stateBatchesToWire } from './state-batches-wire';

const SNAPSHOT = 0;
const UPDATE = 1;
/** The only version of the record values. */
const VALUE = 0;

/** Serializes a `__share_group_state` record in Kafka's format. */
export function encodeShareStateRecord(record: ShareStateRecord): KeyedBytes {
  invariant(record.type !== 'Unknown', 'only records of a known type are written');
  if (record.type === 'ShareUpdate') {
    const key = shareUpdateKey.encode(UPDATE, record.key);
    if (record.value === undefined) return { key, value: null };
    const { batches, ...value } = record.value;
    return { key, value: shareUpdateValue.encode(VALUE, { ...value, stateBatches: stateBatchesToWire(batches) }) };
  }
  const key = shareSnapshotKey.encode(SNAPSHOT, record.key);
  if (record.value === undefined) return { key, value: null };
  const { batches, createdMs: createTimestamp, writtenMs: writeTimestamp, ...value } = record.value;
  const wire = { ...value, createTimestamp, writeTimestamp, stateBatches: stateBatchesToWire(batches) };
  return { key, value: shareSnapshotValue.encode(VALUE, wire) };
}

/** Deserializes a `__share_group_state` record. Throws MalformedInput if a key or value of a known type is invalid. */
export function decodeShareStateRecord({ key, value }: KeyedBytes): ShareStateRecord {
  const keyVersion = new ByteReader(key).int16();
  if (keyVersion === UPDATE) {
    const name = shareUpdateKey.decode(key);
    if (value === null) return { type: 'ShareUpdate', key: name, value: undefined };
    const { stateBatches, ...update } = shareUpdateValue.decode(value);
    return { type: 'ShareUpdate', key: name, value: { ...update, batches: stateBatchesFromWire(stateBatches) } };
  }
  if (keyVersion !== SNAPSHOT) return { type: 'Unknown', keyVersion };
  const name = shareSnapshotKey.decode(key);
  if (value === null) return { type: 'ShareSnapshot', key: name, value: undefined };
  const decoded = shareSnapshotValue.decode(value);
  const { stateBatches, createTimestamp: createdMs, writeTimestamp: writtenMs, ...snapshot } = decoded;
  const batches = stateBatchesFromWire(stateBatches);
  return { type: 'ShareSnapshot', key: name, value: { ...snapshot, createdMs, writtenMs, batches } };
}

/**
 * Converts the serialized key of an update to that of its snapshot, and returns other keys unchanged. Only a later snapshot
 * makes an update obsolete.
 */
export function snapshotKeyOf(key: Buffer): Buffer {
  if (key.length < 2 || key.readInt16BE() !== UPDATE) return key;
  const snapshotKey = Buffer.from(key);
  snapshotKey.writeInt16BE(SNAPSHOT);
  return snapshotKey;
}
