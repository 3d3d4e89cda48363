import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Runs `check` in a repository whose version is 1.2.0. */
function check({ tag, changelog }: { tag: string; changelog: string }) {
  const directory = mkdtempSync(join(tmpdir(), 'milena-release-'));
  try {
    const script = join(directory, 'tools', 'release', 'github-release.ts');
    cpSync(join(__dirname, 'github-release.ts'), script);
    writeFileSync(join(directory, 'package.json'), '{ "version": "1.2.0", "type": "module" }');
    writeFileSync(join(directory, 'CHANGELOG.md'), changelog);
    return spawnSync(process.execPath, [script, 'check', tag], { encoding: 'utf8' });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

describe('github-release check', () => {
  const older = '## [1.1.0] - 2026-01-01\n\n- Old.\n';
  const changelog = `## [Unreleased]\n\n## [1.2.0] - 2026-02-01\n\n### Added\n\n- New.\n\n${older}`;

  it('prints the notes of this version only', () => {
    expect(check({ tag: 'v1.2.0', changelog })).toMatchObject({ status: 0, stdout: '### Added\n\n- New.\n' });
  });

  it('rejects a tag that differs from the version', () => {
    const stderr = 'release: tag v1.1.0 does not match version 1.2.0 in package.json\n';
    expect(check({ tag: 'v1.1.0', changelog })).toMatchObject({ status: 1, stderr });
  });

  it('rejects a version that the changelog lacks', () => {
    const stderr = 'release: CHANGELOG.md has no entries under "## [1.2.0] - YYYY-MM-DD"\n';
    expect(check({ tag: 'v1.2.0', changelog: older })).toMatchObject({ status: 1, stderr });
  });
});
