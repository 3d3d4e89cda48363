import { silentLogger } from '@milena/platform';
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AuditLog, verifyAuditLog } from './audit-log';

describe('AuditLog', () => {
  let file: string;
  beforeEach(() => (file = join(mkdtempSync(join(tmpdir(), 'milena-audit-')), 'audit')));
  let opened: AuditLog | undefined;
  afterEach(() => {
    opened?.close();
    jest.useRealTimers();
    rmSync(join(file, '..'), { recursive: true });
  });
  const text = () => readFileSync(file, 'utf8');

  function open(nowMs: () => number): AuditLog {
    opened?.close();
    return (opened = new AuditLog({ file, principalBytesPerHour: 4 * 2 ** 20, logger: silentLogger, nowMs }));
  }

  function noted(...users: string[]): AuditLog {
    const log = open(() => 0);
    for (const user of users) log.note({ event: 'change', user });
    return log;
  }

  it('keeps the hash chain intact after a crash in mid-line, even if names contain newlines', () => {
    noted('a\n{"forged":1}', 'b');
    appendFileSync(file, '{"time":');
    noted('c');
    expect(verifyAuditLog([file])).toMatchObject({ lines: 3, missingUpTo: undefined });
  });

  it.each([
    ['changed', /bob/, 3],
    ['taken out', /.*bob.*\n/, 2],
  ])('detects a line that was %s', (_, lost, line) => {
    noted('ann', 'bob', 'cid');
    writeFileSync(file, text().replace(lost, ''));
    expect(verifyAuditLog([file])).toEqual({ brokenAt: `${file}:${line}` });
  });

  it('writes the count of suppressed events without waiting for another event', () => {
    jest.useFakeTimers();
    const log = noted();
    for (let count = 0; count < 10_000; count += 1) log.note({ event: 'login failed', user: 'x'.repeat(10_000) });
    jest.advanceTimersByTime(60_000);
    expect(verifyAuditLog([file])).toMatchObject({
      lines: 10_001 - log.overBudgetCount,
      unrecorded: log.overBudgetCount,
    });
    expect(text().length).toBeLessThan(300_000);
  });

  it('limits unauthenticated clients to 1 MiB per hour in total, and still records denials', () => {
    let nowMs = 0;
    const log = open(() => nowMs);
    for (; nowMs < 3_600_000; nowMs += 200)
      log.note({ event: 'login failed', remoteAddress: `host-${nowMs}:1`, user: '€'.repeat(600) });
    log.note({ event: 'denied', principal: 'User:ann' });
    expect(Buffer.byteLength(text()) / 2 ** 20).toBeCloseTo(2, 1);
    expect(text()).toContain('User:ann');
  });

  it('admits the changes of each principal within its own budget, also while they are in flight', () => {
    let nowMs = 0;
    const log = open(() => nowMs);
    const change = (principal: string) => ({ event: 'change', principal, request: 'x'.repeat(10_000) }) as const;
    const admittedMiB = () =>
      Array.from({ length: 600 }).filter(() => log.admitChange(change('User:mallory'))).length / 125;
    expect(admittedMiB()).toBeCloseTo(4, 1);
    expect(log.admitChange(change('User:ann'))).toBe(true);
    expect(text()).toMatch(/"denied","principal":"User:mallory","by":"audit.log.principal.bytes.per.hour"/);
    nowMs += 900_000;
    expect(admittedMiB()).toBeCloseTo(1, 1);
  });

  it('resumes when the file is writable again, and records how many events were dropped', () => {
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
