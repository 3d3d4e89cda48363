// `npm run package:python`: makes the wheel of milena-kafka in dist/milena-kafka-python, or in the directory that is named.
// It needs Python 3 with venv, and publishes nothing.
import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { root } from '../runtime/bootstrap.mjs';

const app = join(root, 'apps', 'milena-kafka-python');
const [, , elsewhere] = process.argv;
const directory = elsewhere ?? join(root, 'dist', 'milena-kafka-python');
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const run = (program: string, ...args: string[]) =>
  execFileSync(program, args, { stdio: ['ignore', 'ignore', 'inherit'] });

if (elsewhere === undefined) rmSync(directory, { recursive: true, force: true });
const staged = mkdtempSync(join(tmpdir(), 'milena-wheel-'));
try {
  cpSync(app, staged, { recursive: true, filter: (path) => basename(path) !== '__pycache__' });
  const project = readFileSync(join(app, 'pyproject.toml'), 'utf8');
  writeFileSync(join(staged, 'pyproject.toml'), project.replace('"0.0.0"', `"${version}"`));
  const bundle = join(staged, 'src', 'milena_kafka', '_bundle');
  run(process.execPath, join(import.meta.dirname, 'package.ts'), bundle);
  for (const name of ['LICENSE', 'THIRD-PARTY-NOTICES.txt']) renameSync(join(bundle, name), join(staged, name));
  // A system's Python often has no pip, but its virtual environments do.
  run('python3', '-m', 'venv', join(staged, 'venv'));
  run(
    join(staged, 'venv', 'bin', 'pip'),
    'wheel',
    '--disable-pip-version-check',
    '--no-deps',
    '--wheel-dir',
    directory,
    staged,
  );
} finally {
  rmSync(staged, { recursive: true, force: true });
}
console.log(`the wheel of milena-kafka ${version} is in ${directory}`);
