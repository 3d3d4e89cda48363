// Rebuilds the bundles whose input hash changed. Does not use Nx, because `npm start` and the tests wait for it. Build
// output goes to stderr, since stdout belongs to the caller.
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inputHash, root, stampOf } from './input-hash.ts';
import { SERVICES } from './services.ts';

const APPS = [...SERVICES, 'milena'];

/** The command line's bundle. */
export const milena = join(root, 'dist', 'apps', 'milena', 'main.js');

/** Builds the bundles of `apps` that are out of date; ends the process when that fails. */
export function buildIfChanged(apps = APPS) {
  const wanted = inputHash();
  const stale = apps
    .map((app) => `apps/${app}`)
    .filter((app) => !existsSync(stampOf(app)) || readFileSync(stampOf(app), 'utf8') !== wanted);
  if (stale.length === 0) return;
  const bundle = join(root, 'tools', 'build', 'bundle.ts');
  const outcome = spawnSync(process.execPath, [bundle, ...stale], { cwd: root, stdio: ['ignore', 2, 2] });
  if (outcome.status !== 0) process.exit(outcome.status ?? 1);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) buildIfChanged();
