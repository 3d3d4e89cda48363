// The runner's side of watch.ts.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { preloadScript } from '../preload-script.ts';
import { temporaryDirectory } from '../temporary-directory.ts';

/** A canary secret that `program` wrote through the channel `way`, with the text around it. */
export interface Leak {
  way: string;
  program: string;
  around: string;
}

/** Returns the environment variables that make Node processes load watch.ts and report leaks to a new directory. */
export function watchedEnvironment() {
  const directory = temporaryDirectory('milena-canaries');
  const script = preloadScript(join(import.meta.dirname, 'watch.ts'));
  return { CONFORMANCE_CANARIES: directory, NODE_OPTIONS: `--require "${script}"` };
}

/** The leaks that processes with that environment have reported. */
export function foundLeaks(environment: { CONFORMANCE_CANARIES: string }) {
  const file = join(environment.CONFORMANCE_CANARIES, 'found');
  const lines = existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n') : [];
  return lines.map((line): Leak => JSON.parse(line));
}
