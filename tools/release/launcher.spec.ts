import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { launcher } from './launcher.ts';

describe('launcher', () => {
  let directory = '';

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'milena-launcher-'));
    const home = join(directory, 'an archive');
    for (const path of ['bin', 'runtime/bin', 'lib/app']) mkdirSync(join(home, path), { recursive: true });
    writeFileSync(join(home, 'bin/app'), launcher('app'), { mode: 0o755 });
    writeFileSync(join(home, 'lib/app/main.js'), 'process.stdout.write(process.argv[2]);');
    symlinkSync(process.execPath, join(home, 'runtime/bin/node'));
    symlinkSync(join(home, 'bin/app'), join(directory, 'linked-file'));
    symlinkSync(join(home, 'bin'), join(directory, 'linked-bin'));
  });

  afterAll(() => rmSync(directory, { recursive: true, force: true }));

  it.each(['an archive/bin/app', './linked-file', 'linked-bin/app'])('runs the archive as %s', (command) => {
    expect(execFileSync(command, ['an argument'], { cwd: directory, encoding: 'utf8' })).toBe('an argument');
  });
});
