import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { verifyAuditCommand } from './audit-verify';

const hashOf = (line: string) => createHash('sha256').update(line).digest('hex');

it('audit verify fails when records are missing, unless an earlier verification covered them', () => {
  const dir = mkdtempSync(join(tmpdir(), 'milena-audit-'));
  const written: string[] = [];
  const output = { write: (text: string) => written.push(text) };
  try {
    const older = join(dir, 'audit.1');
    const newer = join(dir, 'audit');
    const first = JSON.stringify({ time: '', event: 'change', previous: '0'.repeat(64) });
    const second = JSON.stringify({ time: '', event: 'suppressed', count: 7, previous: hashOf(first) });
    writeFileSync(older, `${first}\n`);
    writeFileSync(newer, `${second}\n`);
    expect(() => verifyAuditCommand([newer], {}, output)).toThrow('older records were rotated away or removed');
    expect(() => verifyAuditCommand([older], { since: hashOf(second) }, output)).toThrow('does not contain the hash');
    for (const line of [first, second]) verifyAuditCommand([newer], { since: hashOf(line) }, output);
    verifyAuditCommand([older, newer], {}, output);
    expect(written.at(-1)).toBe('7 events were counted but not recorded\n');
  } finally {
    rmSync(dir, { recursive: true });
  }
});
