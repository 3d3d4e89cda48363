import { ByteReader, MalformedInput, UnsupportedFormat } from '@milena/bytes';
import { METADATA_RECORD_TYPES, RECORD_TYPES, type MetadataRecord, type MetadataRecordType } from '../metadata-record';
import type { RecordType } from '../records/record-type';
import type { RecordMessage } from './record-message';

/**
 * Thrown for a metadata record of unknown type or version. A newer Milena version wrote it, and it must not be skipped.
 */
export class UnsupportedMetadataRecord extends Error {
  override readonly name = 'UnsupportedMetadataRecord';

  constructor(
    readonly typeId: number,
    readonly version: number,
  ) {
    super(`metadata record type ${typeId} version ${version} is not supported`);
  }
}

const FRAME_VERSION = 1;
/** The highest supported version of every record type. Versions only add fields. */
const RECORD_VERSION = 0;
/** Size of the frame header: frame version, record type and record version, each a one-byte varint. */
const FRAME_BYTES = 3;

/** The cast is needed because TypeScript cannot relate the key to the parameter types. */
function typeNamed(name: MetadataRecordType): RecordType<MetadataRecord, never> {
  return RECORD_TYPES[name] as RecordType<MetadataRecord, never>;
}

const TYPES_BY_ID = new Map(METADATA_RECORD_TYPES.map(typeNamed).map((type) => [type.id, type]));

/** The protobuf codec of a record type, for embedding its records in another message. */
export function recordMessageOf<Name extends MetadataRecordType>(
  name: Name,
): RecordMessage<Extract<MetadataRecord, { type: Name }>> {
  return typeNamed(name).message as unknown as RecordMessage<Extract<MetadataRecord, { type: Name }>>;
}

/**
 * Encodes a record for the metadata log: Kafka's frame (frame version 1, record type and record version, as unsigned
 * varints), followed by the protobuf message of milena.metadata.v1.
 */
export function encodeMetadataRecord(record: MetadataRecord): Buffer {
  const type = typeNamed(record.type);
  const message = type.fastPath?.encode(record) ?? type.message.encode(record);
  const value = Buffer.allocUnsafe(FRAME_BYTES + message.length);
  value[0] = FRAME_VERSION;
  value[1] = type.id;
  value[2] = RECORD_VERSION;
  value.set(message, FRAME_BYTES);
  return value;
}

/** Decodes a metadata record. Throws MalformedInput or UnsupportedMetadataRecord. */
export function decodeMetadataRecord(value: Buffer): MetadataRecord {
  const reader = new ByteReader(value);
  const frameVersion = reader.unsignedVarint();
  if (frameVersion !== FRAME_VERSION) {
    const message = `unsupported metadata record frame version ${frameVersion}`;
    throw frameVersion > FRAME_VERSION ? new UnsupportedFormat(message) : new MalformedInput(message);
  }
  const typeId = reader.unsignedVarint();
  const version = reader.unsignedVarint();
  const type = TYPES_BY_ID.get(typeId);
  if (type === undefined || version > RECORD_VERSION) throw new UnsupportedMetadataRecord(typeId, version);
  const message = reader.bytes(reader.remaining);
  return type.fastPath?.decode(message) ?? type.message.decode(message);
}

const decoded = new WeakMap<readonly Buffer[], readonly MetadataRecord[]>();

/**
 * Decodes the records of one batch and caches the result by array identity. Several components of one process may
 * follow the metadata log, and decoding costs more than applying a record.
 */
export function decodeMetadataBatch(values: readonly Buffer[]): readonly MetadataRecord[] {
  const known = decoded.get(values);
  if (known !== undefined) return known;
  const records = values.map(decodeMetadataRecord);
  decoded.set(values, records);
  return records;
}
