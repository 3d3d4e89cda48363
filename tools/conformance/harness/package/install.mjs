// The package as a user gets it: packed, and installed in a folder that has nothing else of the project.
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { root } from '../cluster.mjs';
import { run } from '../process.mjs';

/** With a level of its own: after `npm run --silent` it would inherit that, and say nothing. */
const flags = ['--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=warn'];

export const npm = (cwd, ...args) => run('npm', [...args, '--prefix', cwd, ...flags], { cwd, timeoutMs: 300_000 });

/** Runs `use` with a project that has the package and kafkajs, and with what npm said of packing and installing it. */
export async function withPackage(use) {
  const folder = mkdtempSync(join(tmpdir(), 'milena-package-'));
  try {
    const [made, project] = [join(folder, 'made'), join(folder, 'project')];
    await run(process.execPath, [join(root, 'tools', 'package', 'package.mjs'), made]);
    const [{ filename, unpackedSize }] = JSON.parse((await npm(folder, 'pack', made, '--json')).stdout);
    const tarball = join(folder, filename);
    mkdirSync(project);
    const began = performance.now();
    const { added } = JSON.parse((await npm(project, 'install', tarball, '--json')).stdout);
    const installMs = performance.now() - began;
    cpSync(join(root, 'node_modules', 'kafkajs'), join(project, 'node_modules', 'kafkajs'), { recursive: true });
    cpSync(join(import.meta.dirname, 'project'), project, { recursive: true });
    return await use({ folder, project, tarball, unpackedSize, added, installMs });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
