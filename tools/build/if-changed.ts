// Rebuilds the bundles whose inputs changed:  node tools/runtime/exec.mjs tools/build/if-changed.ts [APP...]
// Build output goes to stderr, since stdout belongs to the caller.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { root } from '../runtime/bootstrap.mjs';
import { currentInputs, isUpToDate } from './bundle-inputs.ts';
import { SERVICES } from './services.ts';

const APPS = [...SERVICES, 'milena'];

/** The command line's bundle. */
export const milena = join(root, 'dist', 'apps', 'milena', 'main.js');

/** Builds the bundles of `apps` that are out of date; ends the process when that fails. */
export function buildIfChanged(apps = APPS) {
  const current = currentInputs();
  const stale = apps.filter((app) => !isUpToDate(app, current)).map((app) => `apps/${app}`);
  if (stale.length === 0) return;
  const bundle = join(root, 'tools', 'build', 'bundle.ts');
  const outcome = spawnSync(process.execPath, [bundle, ...stale], { cwd: root, stdio: ['ignore', 2, 2] });
  if (outcome.status !== 0) process.exit(outcome.status ?? 1);
}

if (import.meta.main) buildIfChanged(process.argv.length > 2 ? process.argv.slice(2) : APPS);
