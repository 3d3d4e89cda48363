import {
  create,
  fromBinary,
  toBinary,
  type DescMessage,
  type Message,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf';
import { MalformedInput } from '@milena/bytes';

/** The protobuf codec of one metadata record type. */
export interface RecordMessage<R> {
  readonly encode: (record: R) => Uint8Array;
  /** Throws MalformedInput if the bytes are not a valid message or a value is out of range. */
  readonly decode: (bytes: Buffer) => R;
  /** The fields of the record's message, for embedding it in another message. */
  readonly toMessage: (record: R) => object;
  /** Converts a message of this record type. Throws MalformedInput if a value is out of range. */
  readonly fromMessage: (message: Message) => R;
}

/** Creates a record codec from a protobuf schema and the conversions between its message and the record. */
export function recordMessage<R, Desc extends DescMessage>(
  schema: Desc,
  toMessage: (record: R) => MessageInitShape<Desc>,
  fromMessage: (message: MessageShape<Desc>) => NoInfer<R>,
): RecordMessage<R> {
  return {
    toMessage,
    fromMessage: (message) => fromMessage(message as MessageShape<Desc>),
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
