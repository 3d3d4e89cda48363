// Hashes the inputs of the bundles. The hash is stored next to each bundle, so a stale bundle is detected whether it
// came from a build or from Nx's cache.
import { createHash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
const INPUTS = [
  '{libs/*,apps}/*/{src/**/*.{ts,tsx,css,html,svg},package.json}',
  'docker/systemd/*',
  'tools/build/*',
  'package-lock.json',
  'LICENSE',
];

/** Hash of everything a bundle may be made of, and of the Node that builds it. */
export function inputHash() {
  const hash = createHash('sha256').update(process.version);
  const files = globSync(INPUTS, { cwd: root }).filter((file) => !file.endsWith('.spec.ts'));
  for (const file of files.sort()) hash.update(`\0${file}\0`).update(readFileSync(join(root, file)));
  return hash.digest('hex');
}

/** File that holds the hash an app's bundle was built from. */
export const stampOf = (app: string) => join(root, 'dist', app, '.inputs');
