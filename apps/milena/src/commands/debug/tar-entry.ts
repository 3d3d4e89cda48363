const BLOCK_BYTES = 512;

/** The two empty blocks that end a tar archive. */
export const TAR_END = Buffer.alloc(2 * BLOCK_BYTES);

/** Encodes a file that only its owner may read, in the ustar format of POSIX. `path` has at most 100 bytes. */
export function tarEntry(path: string, text: string, time: Date): Buffer {
  const content = Buffer.from(text);
  const header = Buffer.alloc(BLOCK_BYTES);
  const octal = (value: number, at: number, digits: number) =>
    header.write(value.toString(8).padStart(digits, '0'), at);
  header.write(path, 0, 100);
  octal(0o600, 100, 7);
  octal(0, 108, 7); // owner
  octal(0, 116, 7); // group
  octal(content.length, 124, 11);
  octal(Math.floor(time.getTime() / 1000), 136, 11);
  header.write(' '.repeat(8), 148); // the checksum counts its own field as spaces
  header.write('0', 156); // a regular file
  header.write('ustar\u000000', 257);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  octal(checksum, 148, 7);
  return Buffer.concat([header, content, Buffer.alloc((BLOCK_BYTES - (content.length % BLOCK_BYTES)) % BLOCK_BYTES)]);
}
