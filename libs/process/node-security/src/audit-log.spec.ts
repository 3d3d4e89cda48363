import { silentLogger } from '@milena/platform';
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AuditLog, verifyAuditLog } from './audit-log';

describe('AuditLog', () => {
  let file: string;
  beforeEach(() => (file = join(mkdtempSync(join(tmpdir(), 'milena-audit-')), 'audit')));
  afterEach(() => rmSync(join(file, '..'), { recursive: true }));
  const text = () => readFileSync(file, 'utf8');

  function noted(...users: string[]): AuditLog {
    const log = new AuditLog(file, silentLogger, () => 0);
    for (const user of users) log.note({ event: 'change', user });
    return log;
  }

  it('is one chain over a crash in the middle of a line, whatever names hold', () => {
    noted('a\n{"forged":1}', 'b');
    appendFileSync(file, '{"time":');
    noted('c');
    expect(verifyAuditLog([file])).toMatchObject({ lines: 3, isFromStart: true });
  });

  it.each([
    ['changed', /bob/, 3],
    ['taken out', /.*bob.*\n/, 2],
  ])('shows a line that was %s', (_, lost, line) => {
    noted('ann', 'bob', 'cid');
    writeFileSync(file, text().replace(lost, ''));
    expect(verifyAuditLog([file])).toEqual({ brokenAt: `${file}:${line}` });
  });

  it('counts a flood of refusals instead of writing it, and loses no change in it', () => {
    const log = noted();
    for (let count = 0; count < 10_000; count += 1) log.note({ event: 'login failed', user: 'x'.repeat(10_000) });
    log.note({ event: 'change' });
    expect(text()).toContain('"event":"change","droppedBefore":9900');
    expect(text().length).toBeLessThan(100_000);
  });

  it('gives strangers a mebibyte an hour, however long they go on', () => {
    let nowMs = 0;
    const log = new AuditLog(file, silentLogger, () => nowMs);
    for (; nowMs < 3_600_000; nowMs += 200) log.note({ event: 'login failed', user: '€'.repeat(600) });
    expect(Buffer.byteLength(text()) / 2 ** 20).toBeCloseTo(2, 1);
  });

  it('goes on when it can be written again, and says what is missing', () => {
    const log = noted('ann');
    renameSync(file, `${file}.1`);
    mkdirSync(file);
    log.note({ event: 'change' });
    rmSync(file, { recursive: true });
    log.note({ event: 'change' });
    expect(text()).toContain('"droppedBefore":1');
    expect(verifyAuditLog([`${file}.1`, file])).toMatchObject({ lines: 2 });
  });
});
