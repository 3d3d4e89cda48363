import { PLAIN_BLOCK_BYTES_MAX, PLAIN_HEADER, UNCOMPRESSED_BLOCK_FLAG } from '../compression/lz4-frame';

const MATCH_BYTES_MIN = 4;
/** The format requires a block to end with 5 literals, and its last match to begin 12 bytes before its end. */
const END_BYTES = { literals: 5, afterMatchStart: 12 } as const;
/** The value of a token's half that means that the length continues in further bytes. */
const LONG = 15;
const HASH_BITS = 13;

/** Compresses at most 64 KiB, taking the first match that a hash table finds. Source: the LZ4 block format, version 1.6. */
function compressBlock(input: Buffer): Buffer {
  const output = Buffer.allocUnsafe(input.length + Math.ceil(input.length / 255) + 16);
  const lastSeen = new Uint16Array(2 ** HASH_BITS);
  let length = 0;
  const writeLongLength = (value: number): void => {
    for (let rest = value - LONG; rest >= 0; rest -= 255) output[length++] = Math.min(rest, 255);
  };
  const writeTokenAndLiterals = (literals: Buffer, matchCode: number): void => {
    output[length++] = (Math.min(literals.length, LONG) << 4) | Math.min(matchCode, LONG);
    writeLongLength(literals.length);
    length += literals.copy(output, length);
  };
  let covered = 0;
  for (let at = 1; at + END_BYTES.afterMatchStart <= input.length; at = Math.max(at + 1, covered)) {
    const word = input.readInt32LE(at);
    const slot = Math.imul(word, 0x9e3779b1) >>> (32 - HASH_BITS);
    const offset = at - (lastSeen[slot] ?? 0);
    lastSeen[slot] = at;
    if (input.readInt32LE(at - offset) !== word) continue;
    let end = at + MATCH_BYTES_MIN;
    while (end < input.length - END_BYTES.literals && input[end] === input[end - offset]) end += 1;
    const matchCode = end - at - MATCH_BYTES_MIN;
    writeTokenAndLiterals(input.subarray(covered, at), matchCode);
    length = output.writeUInt16LE(offset, length);
    writeLongLength(matchCode);
    covered = end;
  }
  writeTokenAndLiterals(input.subarray(covered), 0);
  return output.subarray(0, length);
}

/** Writes an LZ4 frame of independent blocks. Kafka's Java client cannot read linked blocks. */
export function compressLz4Frame(bytes: Buffer): Buffer {
  const parts: Buffer[] = [PLAIN_HEADER];
  for (let at = 0; at < bytes.length; at += PLAIN_BLOCK_BYTES_MAX) {
    const content = bytes.subarray(at, at + PLAIN_BLOCK_BYTES_MAX);
    const compressed = compressBlock(content);
    const isSmaller = compressed.length < content.length;
    const word = Buffer.alloc(4);
    word.writeUInt32LE(isSmaller ? compressed.length : content.length + UNCOMPRESSED_BLOCK_FLAG);
    parts.push(word, isSmaller ? compressed : content);
  }
  return Buffer.concat([...parts, Buffer.alloc(4)]);
}
