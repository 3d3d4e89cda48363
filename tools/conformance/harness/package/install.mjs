// Packs milena-kafka and installs it in an empty project, as a user would.
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { root } from '../cluster.mjs';
import { run } from '../process.mjs';

/** Sets the log level, because npm would otherwise inherit it from `npm run --silent` and print nothing. */
const flags = ['--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=warn'];

export const npm = (cwd, ...args) => run('npm', [...args, '--prefix', cwd, ...flags], { cwd, timeoutMs: 300_000 });

/** Runs `use` with a project that has milena-kafka and kafkajs, and with npm's output from packing and installing. */
export async function withPackage(use) {
  const directory = mkdtempSync(join(tmpdir(), 'milena-package-'));
  try {
    const made = join(directory, 'made');
    const project = join(directory, 'project');
    await run(process.execPath, [join(root, 'tools', 'package', 'package.mjs'), made]);
    const [{ filename, unpackedSize }] = JSON.parse((await npm(directory, 'pack', made, '--json')).stdout);
    const tarball = join(directory, filename);
    mkdirSync(project);
    const began = performance.now();
    const { added } = JSON.parse((await npm(project, 'install', tarball, '--json')).stdout);
    const installMs = performance.now() - began;
    cpSync(join(root, 'node_modules', 'kafkajs'), join(project, 'node_modules', 'kafkajs'), { recursive: true });
    cpSync(join(import.meta.dirname, 'project'), project, { recursive: true });
    return await use({ directory, project, tarball, unpackedSize, added, installMs });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
