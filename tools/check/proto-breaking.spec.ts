import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const root = join(__dirname, '..', '..');

/** Runs the check on a copy of proto/ in which the field `Broker.rack` is replaced. */
function checkWithRackField(replacement: string) {
  const directory = mkdtempSync(join(tmpdir(), 'milena-proto-'));
  try {
    for (const name of ['buf.yaml', 'proto']) cpSync(join(root, name), join(directory, name), { recursive: true });
    const file = join(directory, 'proto', 'milena', 'admin', 'v1', 'broker.proto');
    writeFileSync(file, readFileSync(file, 'utf8').replace('string rack = 6;', replacement));
    return spawnSync(process.execPath, [join(__dirname, 'proto-breaking.ts'), directory], { encoding: 'utf8' });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

describe('proto-breaking', () => {
  it('fails when a field is removed, and names the field', () => {
    const { status, stdout } = checkWithRackField('');
    expect(stdout).toContain('field "6" with name "rack" on message "Broker" was deleted');
    expect(status).not.toBe(0);
  });

  it('passes when a field is added', () => {
    const { status, stdout } = checkWithRackField('string rack = 6; string added = 1000;');
    expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
  });
});
