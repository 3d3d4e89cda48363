import {
  create,
  fromBinary,
  toBinary,
  type DescMessage,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf';
import { MalformedInput } from '@milena/bytes';
import type { MetadataRecord } from '../metadata-record';

/** The protobuf codec of one metadata record type. */
export interface RecordMessage<R extends MetadataRecord> {
  encode(record: R): Uint8Array;
  /** Throws MalformedInput if the bytes are not a valid message or a value is out of range. */
  decode(bytes: Buffer): R;
}

/** The codec of a record type that can also be embedded in another protobuf message. */
export interface EmbeddableRecordMessage<R extends MetadataRecord, Desc extends DescMessage> extends RecordMessage<R> {
  toMessage(record: R): MessageInitShape<Desc>;
  /** Throws MalformedInput when the message holds a value out of range. */
  fromMessage(message: MessageShape<Desc>): R;
}

/** Creates a record codec from a protobuf schema and the conversions between its message and the record. */
export function recordMessage<R extends MetadataRecord, Desc extends DescMessage>(
  schema: Desc,
  toMessage: (record: R) => MessageInitShape<Desc>,
  fromMessage: (message: MessageShape<Desc>) => R,
): EmbeddableRecordMessage<R, Desc> {
  return {
    toMessage,
    fromMessage,
    encode: (record) => toBinary(schema, create(schema, toMessage(record))),
    decode: (bytes) => fromMessage(parse(schema, bytes)),
  };
}

function parse<Desc extends DescMessage>(schema: Desc, bytes: Uint8Array): MessageShape<Desc> {
  try {
    return fromBinary(schema, bytes, { readUnknownFields: false });
  } catch (cause) {
    throw new MalformedInput(`failed to decode ${schema.typeName}`, { cause });
  }
}
