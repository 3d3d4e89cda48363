/**
 * A framed stream (decision 55) has a connection to itself. Both sides begin with the preface; then come frames of four bytes of
 * length, big-endian, and as many bytes. The caller's first frame is the method, all others are messages as gRPC would carry them.
 */
export const PREFACE = Buffer.from('MLN1');

/** Bytes of a frame's length, and of the preface. */
export const LENGTH_BYTES = 4;

/** In place of a length: the sender has ended its half in good order. */
export const END = 0xffff_ffff;

/** A frame's length as it is sent. */
export function lengthBytes(length: number): Buffer {
  const bytes = Buffer.allocUnsafe(LENGTH_BYTES);
  bytes.writeUInt32BE(length);
  return bytes;
}
