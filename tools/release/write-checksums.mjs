import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Writes SHA256SUMS, in the format of `sha256sum`, for the release files in a directory. Returns its text.
 * @param {string} folder
 */
export function writeChecksums(folder) {
  const names = readdirSync(folder).filter((name) => name.startsWith('milena-'));
  const hashOf = (name) =>
    createHash('sha256')
      .update(readFileSync(join(folder, name)))
      .digest('hex');
  const checksums = names
    .sort()
    .map((name) => `${hashOf(name)}  ${name}\n`)
    .join('');
  writeFileSync(join(folder, 'SHA256SUMS'), checksums);
  return checksums;
}
