import { invariant } from './invariant';

/** A 128-bit id in Kafka's text form: 22 characters of unpadded base64url. Topic ids, directory ids, generated cluster ids. */
export type Uuid = string;

/** The all-zero uuid, which means "no id" in Kafka. */
export const ZERO_UUID: Uuid = 'AAAAAAAAAAAAAAAAAAAAAA';
/** Topic id of `__cluster_metadata` (low bits 1). */
export const METADATA_TOPIC_ID: Uuid = 'AAAAAAAAAAAAAAAAAAAAAQ';

/** Converts 16 bytes to a uuid in text form. */
export function uuidFromBytes(bytes: Uint8Array): Uuid {
  invariant(bytes.length === 16, 'a uuid must have 16 bytes', { length: bytes.length });
  return Buffer.from(bytes.buffer, bytes.byteOffset, 16).toString('base64url');
}

/** Converts a uuid in text form to its 16 bytes. */
export function uuidToBytes(uuid: Uuid): Buffer {
  const bytes = Buffer.from(uuid, 'base64url');
  invariant(bytes.length === 16, 'not a uuid', { uuid });
  return bytes;
}

/** Whether `text` is a valid uuid in Kafka's text form. */
export function isUuid(text: string): boolean {
  // Only two bits of the last character belong to the 128; the others must be zero.
  return /^[A-Za-z0-9_-]{21}[AQgw]$/.test(text);
}

/**
 * Generates a random (version 4) uuid. Like Kafka, it never returns one that starts with '-', which command lines would
 * parse as an option.
 */
export function randomUuid(randomBytes: (count: number) => Uint8Array): Uuid {
  for (;;) {
    const bytes = Buffer.from(randomBytes(16));
    bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40;
    bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80;
    const uuid = uuidFromBytes(bytes);
    if (!uuid.startsWith('-')) return uuid;
  }
}
