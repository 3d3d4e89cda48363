import { MalformedInput } from '@milena/bytes';
import type { Fields, Message } from '@milena/kafka-protocol';
import { SCHEMAS, type KafkaRecordSchema } from './schemas';

type Schemas = typeof SCHEMAS;

/** A record of Apache Kafka's metadata log, discriminated by `type`. Fields that its version lacks have their defaults. */
export type KafkaRecord = {
  [Type in keyof Schemas]: Schemas[Type] extends KafkaRecordSchema<infer F>
    ? { readonly type: Type } & Message<F>
    : never;
}[keyof Schemas];

/** The Kafka metadata records of the given types. */
export type KafkaRecordOf<Type extends KafkaRecord['type']> = Extract<KafkaRecord, { readonly type: Type }>;

/**
 * A record starts with three unsigned varints: frame version, type id and record version (KIP-631). All known values
 * are below 128 and take one byte each.
 */
const FRAME_VERSION = 1;
const FRAME_BYTES = 3;

const BY_ID = new Map(Object.entries(SCHEMAS).map(([type, { id, codec }]) => [id, { type, codec }]));

/** Decodes the value of a record in Kafka's metadata log. Throws MalformedInput, also for an unknown type or version. */
export function decodeKafkaRecord(value: Buffer | null): KafkaRecord {
  if (value === null || value.length < FRAME_BYTES || value[0] !== FRAME_VERSION)
    throw new MalformedInput('a record is not an Apache Kafka metadata record');
  const id = value.readUInt8(1);
  const version = value.readUInt8(2);
  const schema = BY_ID.get(id);
  if (schema === undefined) throw new MalformedInput(`unknown metadata record type ${id}`);
  if (version > schema.codec.versionMax) throw new MalformedInput(`unsupported version ${version} of ${schema.type}`);
  // The codec expects a 16-bit version before the fields.
  const versioned = Buffer.concat([Buffer.of(0, version), value.subarray(FRAME_BYTES)]);
  return { type: schema.type, ...schema.codec.decode(versioned) } as KafkaRecord;
}

/** Encodes the value of a record for Kafka's metadata log. Fields that `version` lacks are dropped. */
export function encodeKafkaRecord(record: KafkaRecord, version: number): Buffer {
  const { id, codec } = SCHEMAS[record.type] as KafkaRecordSchema<Fields>;
  return Buffer.concat([Buffer.of(FRAME_VERSION, id, version), codec.encode(version, record).subarray(2)]);
}
