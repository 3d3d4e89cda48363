// Checks the release workflow against what npm and PyPI require of a trusted publisher.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { repositoryField } from '../package/repository-field.ts';

interface Job {
  environment?: string;
  permissions?: Record<string, string>;
  steps?: { uses?: string; run?: string }[];
}

const read = (path: string) => readFileSync(join(__dirname, '..', '..', path), 'utf8');
const { jobs }: { jobs: Record<string, Job> } = parse(read('.github/workflows/release.yml'));

it('gives an identity token only to the jobs that publish a package', () => {
  const names = Object.keys(jobs).filter((name) => jobs[name]?.permissions?.['id-token'] === 'write');
  expect(names).toEqual(['publish-npm', 'publish-pypi']);
});

it.each([
  ['publish-npm', 'npm', 'npm publish'],
  ['publish-pypi', 'pypi', 'pypa/gh-action-pypi-publish'],
])('%s publishes without a secret, in the environment %s that RELEASING.md names', (name, environment, step) => {
  const text = JSON.stringify(jobs[name]);
  expect(text).toContain(step);
  expect(text).not.toMatch(/secrets\.|actions\/checkout/);
  expect(jobs[name]?.environment).toBe(environment);
  expect(read('RELEASING.md')).toMatch(RegExp(`\\| environment .*\`${environment}\``));
});

it('names the repository of the workflow in the package, without which npm rejects it', () => {
  expect(repositoryField({ GITHUB_SERVER_URL: 'https://github.com', GITHUB_REPOSITORY: 'Ann/milena' })).toEqual({
    repository: { type: 'git', url: 'git+https://github.com/Ann/milena.git' },
  });
  expect(repositoryField({})).toEqual({});
});
