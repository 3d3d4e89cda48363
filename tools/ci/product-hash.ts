// Identifies the product under test, so that the results of a full run stay valid while tests and documentation change.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The sources, the deployment files, the dependencies, and the tools that build and start them. */
const PRODUCT_PATHS = [
  'apps',
  'libs',
  'proto',
  'docker',
  'package-lock.json',
  'tsconfig.base.json',
  ...['build', 'package', 'release', 'runtime', 'start'].map((tool) => `tools/${tool}`),
];
const TESTS_AND_DOCUMENTATION = /^libs\/harness\/|\/(tests?|testdata|testing)\/|\.spec\.tsx?$|\.md$/;

/** Returns 12 hexadecimal digits of a hash of the product's files in the checkout at `root`, committed or not. */
export function productHash(root = '.'): string {
  const list = ['ls-files', '-z', '--cached', '--others', '--exclude-standard', '--', ...PRODUCT_PATHS];
  const paths = execFileSync('git', list, { cwd: root, encoding: 'utf8', maxBuffer: 64 << 20 }).split('\0');
  const hash = createHash('sha256');
  for (const path of paths.toSorted()) {
    if (path === '' || TESTS_AND_DOCUMENTATION.test(path) || !existsSync(join(root, path))) continue;
    const content = readFileSync(join(root, path));
    hash.update(`${path}\0${content.length}\0`).update(content);
  }
  return hash.digest('hex').slice(0, 12);
}
