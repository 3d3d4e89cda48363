import { mkdirSync, renameSync } from 'node:fs';
import { basename, join } from 'node:path';
import { buildSync } from 'esbuild';
import { root } from '../../runtime/bootstrap.mjs';

/**
 * Compiles a TypeScript module, and returns the path of a script for Node's option `--require`. Node's own type
 * stripping would cost the program under test 20 MiB and 100 ms, and a client's Node 20 does not have it.
 */
export function preloadScript(source: string): string {
  const directory = join(root, 'dist', 'preload');
  const script = join(directory, basename(source).replace(/\.ts$/, '.cjs'));
  const outfile = `${script}.${process.pid}`;
  mkdirSync(directory, { recursive: true });
  buildSync({ entryPoints: [source], outfile, bundle: true, platform: 'node', target: 'node20' });
  // The processes of another case may be loading the script.
  renameSync(outfile, script);
  return script;
}
