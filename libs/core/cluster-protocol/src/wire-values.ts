import { type DescMessage, fromBinary, type MessageShape } from '@bufbuild/protobuf';
import { MalformedInput } from '@milena/bytes';
import { isSafeLong, isUuid, type Offset, offset, type Uuid } from '@milena/model';

/** Decodes a protobuf message. Throws MalformedInput if the bytes are not a valid message. */
export function decodeMessage<Schema extends DescMessage>(schema: Schema, bytes: Uint8Array): MessageShape<Schema> {
  try {
    return fromBinary(schema, bytes);
  } catch (cause) {
    throw new MalformedInput(`failed to decode ${schema.typeName}`, { cause });
  }
}

/** Reads a required UUID. Throws MalformedInput if it is invalid. */
export function uuidFromWire(text: string): Uuid {
  if (!isUuid(text)) throw new MalformedInput('invalid UUID');
  return text;
}

/** Reads a non-negative number, such as an id, an index or a size. Throws MalformedInput otherwise. */
export function naturalFromWire(value: number, what: string): number {
  if (value < 0) throw new MalformedInput(`${what} ${value}`);
  return value;
}

/** Reads a non-negative number or -1 for none, such as an epoch or a node id. Throws MalformedInput otherwise. */
export function naturalOrNoneFromWire(value: number, what: string): number {
  if (value < -1) throw new MalformedInput(`${what} ${value}`);
  return value;
}

/** Reads a required offset. Throws MalformedInput if it is negative or not a safe integer. */
export function offsetFromWire(value: bigint): Offset {
  if (value < 0n || !isSafeLong(value)) throw new MalformedInput(`invalid offset ${value}`);
  return offset(Number(value));
}

/** Reads an offset, or -1 for none, as a plain number. */
export function offsetOrNoneFromWire(value: bigint): number {
  if (value < -1n || !isSafeLong(value)) throw new MalformedInput(`invalid offset ${value}`);
  return Number(value);
}

/**
 * Reads a host name or address. Throws MalformedInput unless it has 1 to 255 characters and no whitespace or control
 * characters.
 */
export function hostFromWire(host: string): string {
  if (!/^[^\s\p{Cc}]{1,255}$/u.test(host)) throw new MalformedInput(`invalid host ${JSON.stringify(host)}`);
  return host;
}

/** Converts the id of a metadata log; 0 stands for an unknown id. Throws MalformedInput if it is out of range. */
export function logIdFromWire(value: bigint): { logId?: number } {
  if (value < 0n || !isSafeLong(value)) throw new MalformedInput(`invalid log id ${value}`);
  return value === 0n ? {} : { logId: Number(value) };
}
