import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { productHash } from './product-hash.ts';

const SOURCE = 'libs/core/raft/src/quorum.ts';
let root: string;

function write(path: string, text = 'changed') {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'milena-product-'));
  write(SOURCE, 'original');
  write('.gitignore', 'node_modules/');
  for (const command of [['init'], ['add', '.']]) execFileSync('git', command, { cwd: root, stdio: 'ignore' });
});
afterEach(() => rmSync(root, { recursive: true }));

it.each([
  [SOURCE, true],
  ['apps/broker/src/untracked.ts', true],
  ['docker/helm/milena/values.yaml', true],
  ['package-lock.json', true],
  ['tools/build/bundle.ts', true],
  ['libs/core/raft/src/quorum.spec.ts', false],
  ['libs/core/raft/testdata/election.txt', false],
  ['libs/core/raft/README.md', false],
  ['libs/core/raft/node_modules/ignored.js', false],
  ['libs/harness/simulation/src/world.ts', false],
  ['tools/conformance/run.ts', false],
  ['docs/internals/full-runs.ndjson', false],
])('a change of %s changes the hash: %s', (path, isChanged) => {
  const before = productHash(root);
  write(path);
  expect(productHash(root) !== before).toBe(isChanged);
});

it('changes when a source file is renamed or deleted', () => {
  const original = productHash(root);
  renameSync(join(root, SOURCE), join(root, `${SOURCE}x`));
  const renamed = productHash(root);
  rmSync(join(root, `${SOURCE}x`));
  expect(new Set([original, renamed, productHash(root)]).size).toBe(3);
});
