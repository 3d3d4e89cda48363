import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { packageClosure } from './package-closure.ts';

/** The closure of package `a` in a tree with these manifests, keyed by their directory below node_modules. */
function closureOfA(manifests: Record<string, object>) {
  const root = mkdtempSync(join(tmpdir(), 'milena-closure-'));
  try {
    for (const [directory, manifest] of Object.entries(manifests)) {
      mkdirSync(join(root, 'node_modules', directory), { recursive: true });
      writeFileSync(join(root, 'node_modules', directory, 'package.json'), JSON.stringify(manifest));
    }
    return packageClosure(root, ['a']).map((directory) => directory.slice('node_modules/'.length));
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

describe('packageClosure', () => {
  it('prefers a nested version, and ends at a cycle', () => {
    const manifests = { a: { dependencies: { b: '2' } }, 'a/node_modules/b': { dependencies: { a: '1' } }, b: {} };
    expect(closureOfA(manifests)).toEqual(['a', 'a/node_modules/b']);
  });

  it('takes installed optional dependencies and required peers only', () => {
    const a = {
      dependencies: { '@types/node': '1' },
      optionalDependencies: { linux: '1', darwin: '1' },
      peerDependencies: { api: '1', extra: '1' },
      peerDependenciesMeta: { extra: { optional: true } },
    };
    expect(closureOfA({ a, linux: {}, api: {}, extra: {}, '@types/node': {} })).toEqual(['a', 'api', 'linux']);
  });

  it('names a required package that is missing', () => {
    expect(() => closureOfA({ a: { dependencies: { b: '1' } } })).toThrow('package b, needed in node_modules/a');
  });
});
