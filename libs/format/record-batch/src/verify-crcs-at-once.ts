import { crc32c } from '@milena/bytes';
import { BATCH_FIELD, ReusedBatchExtent } from './batch-header';

// A CRC is a polynomial over GF(2), modulo Castagnoli's. As an int32, its highest bit is the coefficient of x^0.
const CASTAGNOLI = 0x82f63b78;
const ONE = 1 << 31;
const X_TO_THE_8 = ONE >>> 8;

function multiply(left: number, right: number): number {
  let product = 0;
  for (let bits = left, term = right; bits !== 0; bits <<= 1) {
    product ^= term & (bits >> 31);
    term = (term >>> 1) ^ (CASTAGNOLI & -(term & 1));
  }
  return product;
}

/** The usual table for computing a CRC byte by byte. */
const BYTE_TABLE = Int32Array.from({ length: 256 }, (_, byte) => multiply(X_TO_THE_8, byte));

/** For each hexadecimal digit of a length, at `16 * place + digit`: x to the power of the bits that the digit counts. */
const SHIFT_TABLE = new Int32Array(8 * 16);
for (let place = 0, unit = X_TO_THE_8; place < 8; place += 1) {
  let power = ONE;
  for (let digit = 0; digit < 16; digit += 1) {
    SHIFT_TABLE[16 * place + digit] = power;
    power = multiply(power, unit);
  }
  unit = power;
}

/** The CRC of two consecutive ranges, from their CRCs and the length of the second. Source: `crc32_combine` of zlib. */
function combine(first: number, second: number, secondBytes: number): number {
  let shifted = first;
  for (let rest = secondBytes, row = 0; rest !== 0; rest >>>= 4, row += 16)
    shifted = multiply(SHIFT_TABLE[row + (rest & 15)] ?? 0, shifted);
  return shifted ^ second;
}

/**
 * Verifies the CRCs of the leading complete batches within `bytesMax`, up to the first invalid header, and returns their
 * total size. Returns 0 if any of the CRCs is wrong; `verifyCrc` then finds which.
 *
 * `verifyCrc` needs a view and a native call for each batch, which cost as much as the CRC of 2 KiB. This function
 * derives the CRC that the whole range must have from the stored CRCs, and makes one call. It detects exactly the same
 * corruptions of one batch. Corruptions of several batches cancel out with a probability of 2^-32.
 */
export function verifyCrcsAtOnce(bytes: Buffer, bytesMax: number): number {
  const limit = Math.min(bytesMax, bytes.length);
  const batch = new ReusedBatchExtent();
  let expected = 0;
  let end = 0;
  while (batch.read(bytes, end) && end + batch.sizeInBytes <= limit) {
    // The stored CRC does not cover the fields before the attributes.
    let state = ~expected;
    for (let at = end; at < end + BATCH_FIELD.attributes; at += 1)
      state = (state >>> 8) ^ (BYTE_TABLE[(state ^ (bytes[at] ?? 0)) & 255] ?? 0);
    expected = combine(~state, bytes.readInt32BE(end + BATCH_FIELD.crc), batch.sizeInBytes - BATCH_FIELD.attributes);
    end += batch.sizeInBytes;
  }
  return crc32c(bytes.subarray(0, end)) === expected >>> 0 ? end : 0;
}
