import type { Random } from '@milena/platform';

/** Maximum length of the client id or instance id prefix in a member id. */
const PREFIX_MAX = 200;

/** Generates a member id in Kafka's format: the client id or instance id, followed by a random UUID. */
export function newMemberId(prefix: string, random: Random): string {
  const bytes = Buffer.from(random.bytes(16));
  bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | 0x40, 6);
  bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
  const hex = bytes.toString('hex');
  const uuid = [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-');
  // A split surrogate pair does not survive UTF-8 encoding, so the client would send back a different id.
  const sendable = Buffer.from(prefix.slice(0, PREFIX_MAX)).toString();
  return `${sendable}-${uuid}`;
}
