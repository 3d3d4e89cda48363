import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ClusterKind } from '../harness/cluster-kinds.ts';
import { runCase } from './run-case.ts';

const harness = join(import.meta.dirname, '..', 'harness');
const directory = mkdtempSync(join(tmpdir(), 'milena-runner-'));
afterAll(() => rmSync(directory, { recursive: true }));

function runBody(body: string, timeoutMs = 60_000, kind: ClusterKind = 'quorum') {
  const file = join(directory, 'case.mjs');
  writeFileSync(file, `export async function run(note) { ${body} }`);
  return runCase({ file, kind, timeoutMs, needs: [] }, { seed: 1 });
}

/** A killed process stays in /proc as a zombie until its new parent collects it, with an empty command line. */
const isRunning = (pid: string) => existsSync(`/proc/${pid}`) && readFileSync(`/proc/${pid}/cmdline`, 'utf8') !== '';

it('returns the notes and the error of a case that fails', async () => {
  const outcome = await runBody(`note('so far so good'); throw new Error('a record is lost');`);
  expect(outcome).toMatchObject({ notes: 'so far so good', error: expect.stringContaining('Error: a record is lost') });
});

it.each([
  ['a timeout', `throw new DOMException('the fetch took too long', 'TimeoutError')`, 'the fetch took too long'],
  ['an assertion', `(await import('node:assert')).strictEqual(1, 2)`, '1 !== 2'],
  ['an error with a cause', `throw new Error('fetch failed', { cause: new Error('ECONNRESET') })`, 'ECONNRESET'],
])('reports %s with its details and the log of the cluster before it stopped', async (_, failure, cause) => {
  const { error } = await runBody(`
    const { Cluster } = await import('${harness}/cluster.ts');
    const { withDetails } = await import('${harness}/process.ts');
    const errors = [Buffer.from('disk is full')];
    const cluster = new Cluster({ ready: { processes: [] }, data: process.env.TMPDIR + '/data', errors });
    try {
      ${failure};
    } catch (error) {
      throw withDetails(error, 'offset 7 is missing');
    } finally {
      await cluster.stop();
      errors.push(Buffer.from('shut down'));
    }`);
  for (const part of [cause, 'offset 7 is missing', 'disk is full']) expect(error).toContain(part);
  expect(error).not.toContain('shut down');
});

it('fails a case that hangs', async () => {
  expect((await runBody('for (;;);', 500)).error).toBe('timed out after 0.5 s');
});

it('fails a case that exits before it has finished', async () => {
  expect((await runBody('await new Promise(() => {});')).error).toContain('unsettled top-level await');
});

it('fails a case that ignores the kind of cluster that it should run on', async () => {
  expect((await runBody('', 60_000, 'secured')).error).toContain('the case started no cluster of kind secured');
});

it('removes the detached processes and the temporary files that a case leaves behind', async () => {
  const { notes, error } = await runBody(`
    const { spawn } = await import('node:child_process');
    note(spawn('sleep', ['60'], { detached: true, stdio: 'ignore' }).pid + ' ' + (await import('node:os')).tmpdir());`);
  const [pid, temporary = ''] = notes.split(' ');
  expect(notes).toMatch(/^\d+ \//);
  expect([error, isRunning(pid!), existsSync(temporary)]).toEqual([undefined, false, false]);
});
