// The runner's side of watch.cts.
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Returns the environment variables that make Node processes load watch.cts and report leaks to a new directory. */
export function watchedEnvironment() {
  const directory = mkdtempSync(join(tmpdir(), 'milena-canaries-'));
  process.on('exit', () => rmSync(directory, { recursive: true, force: true }));
  return { CONFORMANCE_CANARIES: directory, NODE_OPTIONS: `--require "${join(import.meta.dirname, 'watch.cts')}"` };
}

/** The leaks that processes with that environment have reported. */
export function foundLeaks(environment) {
  const file = join(environment.CONFORMANCE_CANARIES, 'found');
  const lines = existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n') : [];
  return lines.map((line) => JSON.parse(line));
}
