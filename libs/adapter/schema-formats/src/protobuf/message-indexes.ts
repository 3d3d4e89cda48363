// Confluent's wire format names a Protobuf message by its path through the schema: the number of indexes and then the
// indexes, each a zigzag varint. A single 0 stands for the first message.
import type { DescMessage } from '@bufbuild/protobuf';
import { BinaryReader, BinaryWriter } from '@bufbuild/protobuf/wire';
import type { ProtobufSchema } from './load-schema';
import { type CountedEntries, indexedTypes } from './map-entries';

/** The tag of field 1 with wire type 0. */
const TAG_MIN = 8;

/** Returns the message that the start of a payload names, and the rest of the payload. Throws if there is none. */
export function readMessageIndexes(
  schema: ProtobufSchema,
  payload: Uint8Array,
): { message: DescMessage; body: Uint8Array } {
  try {
    return followIndexes(schema, payload);
  } catch (error) {
    // @kafkajs/confluent-schema-registry writes the first message without indexes. Its payload begins with a tag.
    const [message] = schema.file.messages;
    if (message === undefined || (payload[0] ?? TAG_MIN) < TAG_MIN) throw error;
    return { message, body: payload };
  }
}

function followIndexes(
  { file, counted }: ProtobufSchema,
  payload: Uint8Array,
): { message: DescMessage; body: Uint8Array } {
  const reader = new BinaryReader(payload);
  const count = reader.sint32();
  if (count < 0 || count > payload.length) throw new Error(`the number of message indexes is ${count}`);
  const first = count === 0 ? 0 : reader.sint32();
  let message = file.messages[first];
  const path = [first];
  while (message !== undefined && path.length < count) {
    const index = reader.sint32();
    const { nestedMessages, proto }: DescMessage = message;
    const named = (type: object | undefined) => nestedMessages.find((each) => each.proto === type);
    // No client writes a map entry. One that seems to counts as protoc does, or never counts them, as the JavaScript one.
    message = named(indexedTypes(proto, counted)[index]) ?? named(proto.nestedType[index]) ?? nestedMessages[index];
    path.push(index);
  }
  if (message === undefined) throw new Error(`the schema has no message with the indexes [${path.join(', ')}]`);
  return { message, body: payload.subarray(reader.pos) };
}

/** Returns the bytes that precede the payload of a message. */
export function writeMessageIndexes(message: DescMessage, counted: CountedEntries): Uint8Array {
  const path: number[] = [];
  for (let each: DescMessage | undefined = message; each !== undefined; each = each.parent) {
    const siblings = each.parent === undefined ? each.file.proto.messageType : indexedTypes(each.parent.proto, counted);
    path.unshift(siblings.indexOf(each.proto));
  }
  const writer = new BinaryWriter();
  for (const number of path.join() === '0' ? [0] : [path.length, ...path]) writer.sint32(number);
  return writer.finish();
}
