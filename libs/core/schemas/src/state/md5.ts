const SHIFTS = [7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21];
const SINES = Int32Array.from({ length: 64 }, (_, step) => Math.floor(Math.abs(Math.sin(step + 1)) * 2 ** 32));

/** Returns the MD5 digest (RFC 1321), which defines a schema's GUID. A core lib cannot use that of Node.js. */
export function md5(parts: readonly Buffer[]): Buffer {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  const padded = Buffer.concat(parts, Math.ceil((length + 9) / 64) * 64).fill(0, length);
  padded[length] = 0x80;
  padded.writeBigUInt64LE(BigInt(length) * 8n, padded.length - 8);
  const words = new DataView(padded.buffer, padded.byteOffset, padded.length);
  const digest = Buffer.from('0123456789abcdeffedcba9876543210', 'hex');
  for (let block = 0; block < padded.length; block += 64) {
    let a = digest.readInt32LE(0);
    let b = digest.readInt32LE(4);
    let c = digest.readInt32LE(8);
    let d = digest.readInt32LE(12);
    for (let step = 0; step < 64; step++) {
      const round = step >> 4;
      const word = round === 0 ? step : round === 1 ? 5 * step + 1 : round === 2 ? 3 * step + 5 : 7 * step;
      const mixed =
        round === 0 ? (b & c) | (~b & d) : round === 1 ? (d & b) | (~d & c) : round === 2 ? b ^ c ^ d : c ^ (b | ~d);
      const sum = (a + mixed + (SINES[step] ?? 0) + words.getInt32(block + 4 * (word & 15), true)) | 0;
      const shift = SHIFTS[4 * round + (step & 3)] ?? 0;
      a = d;
      d = c;
      c = b;
      b = (b + ((sum << shift) | (sum >>> (32 - shift)))) | 0;
    }
    for (const [index, value] of [a, b, c, d].entries())
      digest.writeInt32LE((digest.readInt32LE(4 * index) + value) | 0, 4 * index);
  }
  return digest;
}
