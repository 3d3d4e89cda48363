import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Writes SHA256SUMS, in the format of `sha256sum`, for the release files in a directory. Returns its text. */
export function writeChecksums(directory: string) {
  const names = readdirSync(directory).filter((name) => /^milena[-_]/.test(name));
  const hashOf = (name: string) =>
    createHash('sha256')
      .update(readFileSync(join(directory, name)))
      .digest('hex');
  const checksums = names
    .sort()
    .map((name) => `${hashOf(name)}  ${name}\n`)
    .join('');
  writeFileSync(join(directory, 'SHA256SUMS'), checksums);
  return checksums;
}
