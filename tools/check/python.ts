// `npm run check:python`: mypy for the source of the Python package, and ruff for the files that ruff.toml does not exclude.
// It is apart from `npm run check`, which needs only Node.
import { spawnSync } from 'node:child_process';
import { pythonChecker, unmet } from '../conformance/harness/prerequisites.ts';

const PACKAGE_SOURCE = 'apps/milena-kafka-python/src';

const problem = await unmet(['pythonCheckers']);
if (problem !== undefined) {
  console.error(`check:python: ${problem}`);
  process.exit(2);
}

const passes = (checker: 'mypy' | 'ruff', ...args: string[]): boolean =>
  spawnSync(pythonChecker(checker), args, { stdio: 'inherit' }).status === 0;

const results = [
  passes('mypy', '--strict', '--python-version', '3.10', '--cache-dir', 'dist/mypy', PACKAGE_SOURCE),
  passes('ruff', 'check', '--no-cache'),
];
process.exitCode = results.includes(false) ? 1 : 0;
