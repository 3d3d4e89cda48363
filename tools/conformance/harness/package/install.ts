// Packs milena-kafka and installs it in an empty project, as a user would.
import { cpSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import type { Note } from '../case-context.ts';
import { root } from '../cluster.ts';
import { capture, expect, run, type RunOptions } from '../process.ts';
import { temporaryDirectory } from '../temporary-directory.ts';

/** A project in which milena-kafka is installed. */
export interface InstalledPackage {
  /** The temporary directory that contains `project` and `tarball`. */
  directory: string;
  project: string;
  tarball: string;
  unpackedSize: number;
  /** The number of packages that npm installed. */
  added: number;
  installMs: number;
}

/** Sets the log level, because npm would otherwise inherit it from `npm run --silent` and print nothing. */
const flags = ['--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=warn'];

export const npm = (cwd: string, ...args: string[]) =>
  run('npm', [...args, '--prefix', cwd, ...flags], { cwd, timeoutMs: 300_000 });

/** Runs `use` with a project that has milena-kafka and kafkajs, and with npm's output from packing and installing. */
export async function withPackage<Result>(use: (installed: InstalledPackage) => Promise<Result>) {
  const directory = temporaryDirectory('milena-package');
  const made = join(directory, 'made');
  const project = join(directory, 'project');
  await run(process.execPath, [join(root, 'tools', 'package', 'package.ts'), made]);
  const [{ filename, unpackedSize }]: [{ filename: string; unpackedSize: number }] = JSON.parse(
    (await npm(directory, 'pack', made, '--json')).stdout,
  );
  const tarball = join(directory, filename);
  mkdirSync(project);
  const began = performance.now();
  const { added }: { added: number } = JSON.parse((await npm(project, 'install', tarball, '--json')).stdout);
  const installMs = performance.now() - began;
  cpSync(join(root, 'node_modules', 'kafkajs'), join(project, 'node_modules', 'kafkajs'), { recursive: true });
  cpSync(join(import.meta.dirname, 'project'), project, { recursive: true });
  return use({ directory, project, tarball, unpackedSize, added, installMs });
}

/** Runs a test file of the project with `node`, and notes what it has measured. Resolves to the number of passed tests. */
export async function runTests(node: string, file: string, options: RunOptions, note: Note) {
  const args = ['--expose-gc', '--test-reporter=tap', `${file}.test.mjs`];
  const { code, stdout, stderr } = await run(node, args, { timeoutMs: 400_000, ...options, anyExit: true });
  const failures = stdout.match(/not ok[^]*?\n *\.\.\./g)?.join('\n') ?? stdout.slice(-1_000);
  expect(code === 0, `${node} ${file}: exit ${code}\n${failures}\n${stderr}`);
  for (const [, measured] of stdout.matchAll(/# measured: (.*)/g)) note(measured!);
  return Number(capture(/# pass (\d+)/, stdout));
}
