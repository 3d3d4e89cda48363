import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { stopChild } from './stop-child';

const root = join(__dirname, '..', '..', '..', '..');

function program(service: string, options: string): string {
  const contents = `
    import { silentLogger } from '@milena/platform';
    import { runService } from './run-service';
    const alive = setInterval(() => {}, 1000);
    runService((onFatal) => (${service}), { name: 'test', logger: silentLogger, stallTimeoutMs: 300, ${options} });
    process.stdout.write('up');`;
  const built = buildSync({
    stdin: { contents, resolveDir: __dirname, loader: 'ts' },
    bundle: true,
    logLevel: 'error',
    write: false,
    platform: 'node',
    conditions: ['@milena/source'],
  });
  return built.outputFiles[0]?.text ?? '';
}

async function started(
  service: string,
  options = '',
): Promise<{ child: ChildProcess; ended: Promise<[number | null, string]> }> {
  const child = spawn(process.execPath, ['-e', program(service, options)], {
    cwd: root,
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
  });
  let stderr = '';
  child.stderr?.on('data', (chunk) => (stderr += String(chunk)));
  const ended = Promise.all([once(child, 'exit'), once(child.stderr!, 'end')]).then(
    ([[code]]) => [code as number | null, stderr] as [number | null, string],
  );
  await Promise.race([once(child.stdout!, 'data'), ended]);
  return { child, ended };
}

describe('runService', () => {
  it('stops on SIGTERM with exit code 0, even while the start is pending', async () => {
    const { child, ended } = await started('{ start: () => new Promise(() => {}), stop: async () => {} }');
    child.kill('SIGTERM');
    expect(await ended).toEqual([0, '']);
  });

  it('ignores SIGHUP, even while the start is pending', async () => {
    const { child, ended } = await started(`{
      start: () => new Promise(() => process.on('SIGHUP', () => setImmediate(() => process.exit(7)))),
      stop: () => process.exit(8),
    }`);
    child.kill('SIGHUP');
    expect(await ended).toEqual([7, '']);
  });

  it('stops on SIGHUP with hangup: stops', async () => {
    const { child, ended } = await started('{ start: async () => {}, stop: async () => {} }', "hangup: 'stops'");
    child.kill('SIGHUP');
    expect(await ended).toEqual([0, '']);
  });

  it.each([
    ['exits at once', '', 1],
    ['finishes its shutdown with ignoresSecondSignal', 'ignoresSecondSignal: true', 0],
  ])('after a late second signal, %s', async (_, options, code) => {
    const stop = `() => new Promise((resolve) => {
      process.once('SIGINT', () => setImmediate(resolve));
      setTimeout(() => process.kill(process.pid, 'SIGINT'), 600);
    })`;
    const { child, ended } = await started(
      `{ start: async () => {}, stop: ${stop} }`,
      `stallTimeoutMs: 30000, ${options}`,
    );
    child.kill('SIGTERM');
    expect((await ended)[0]).toBe(code);
  });

  it('stops when its parent process exits', async () => {
    const { child, ended } = await started('{ start: async () => {}, stop: async () => {} }');
    child.disconnect();
    expect(await ended).toEqual([0, '']);
  });

  /** A service whose shutdown reports progress every 50 ms, `steps` times, and then runs `last`. */
  const inSteps = (steps: number, last = '') => `{ start: async () => {}, async stop(onProgress) {
    for (let step = 0; step < ${steps}; step += 1) await new Promise((resolve) => setTimeout(resolve, 50)).then(onProgress);
    ${last}
  } }`;

  it.each([0, 3])('exits with code 1 when the shutdown is stuck after %i steps', async (steps) => {
    const { child, ended } = await started(inSteps(steps, 'await new Promise(() => {});'));
    child.kill('SIGINT');
    expect(await ended).toEqual([1, 'test: the shutdown made no progress for 300 ms\n']);
  });

  it('finishes a shutdown that makes progress for longer than its own timeout and that of its parent', async () => {
    const { child, ended } = await started(inSteps(80), 'stallTimeoutMs: 2000');
    const onProgress = jest.fn();
    await stopChild(child, { stallTimeoutMs: 3_000, onProgress });
    expect(await ended).toEqual([0, '']);
    expect(onProgress).toHaveBeenCalled();
  }, 30_000);

  it('is killed by its parent when its event loop blocks during the shutdown', async () => {
    const { child } = await started(inSteps(0, 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);'));
    await stopChild(child, { stallTimeoutMs: 300, onProgress() {} });
    expect(child.signalCode).toBe('SIGKILL');
  });

  it('prints in one line why the service failed to start', async () => {
    const { ended } = await started(
      '{ start: async () => { throw new Error("id 1 is taken"); }, stop: async () => {} }',
    );
    expect(await ended).toEqual([1, 'test: id 1 is taken\n']);
  });

  it('prints in one line why the service could not be created', async () => {
    const { ended } = await started('(() => { throw new Error("not formatted"); })()');
    expect(await ended).toEqual([1, 'test: not formatted\n']);
  });

  it('exits when the service reports a fatal error', async () => {
    const { ended } = await started(
      '{ start: async () => { await null; onFatal(new Error("disk")); }, stop: async () => {} }',
    );
    expect(await ended).toEqual([1, 'test: fatal error: disk\n']);
  });

  it('exits on an uncaught exception', async () => {
    const service =
      '{ start: async () => { process.nextTick(() => { throw new Error("bug"); }); }, stop: async () => {} }';
    const { ended } = await started(service);
    expect(await ended).toEqual([1, 'test: fatal error: bug\n']);
  });
});
