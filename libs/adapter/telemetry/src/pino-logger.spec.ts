import { spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';

const program = buildSync({
  stdin: {
    contents: `
      import { createLogger } from './pino-logger';
      const logger = createLogger({ service: 'broker', nodeId: 3, logging: { level: 'info' }, pretty: false, format: process.env.FORMAT });
      logger.debug('not shown');
      logger.info('became leader', { epoch: 7 });
      logger.child({ topic: 't' }).error('log is gone', { error: new Error('disk on fire') });
      process.kill(process.pid, 'SIGKILL');`,
    resolveDir: __dirname,
    loader: 'ts',
  },
  bundle: true,
  write: false,
  platform: 'node',
  external: ['pino'],
  conditions: ['@milena/source'],
}).outputFiles[0]?.text;

const cwd = join(__dirname, '..', '..', '..', '..');

describe('createLogger', () => {
  it('writes JSON lines to stderr that are not lost when the process crashes', () => {
    const { stderr, stdout } = spawnSync(process.execPath, ['-e', program ?? ''], { cwd, encoding: 'utf8' });
    const lines = stderr
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, unknown>);
    expect(lines).toMatchObject([
      { level: 'info', service: 'broker', node_id: 3, msg: 'became leader', epoch: 7 },
      { level: 'error', topic: 't', msg: 'log is gone', error: { message: 'disk on fire' } },
    ]);
    expect(String(lines[0]?.time)).toMatch(/^\d{4}-\d\d-\d\dT/);
    expect(stdout).toBe('');
  });

  it.each([
    ['pretty', /^[^{].*became leader/],
    ['xml', /^\{.*ignoring MILENA_LOG_FORMAT.*\n\{.*became leader/],
  ])('handles the format %s', (FORMAT, expected) => {
    const { stderr } = spawnSync(process.execPath, ['-e', program ?? ''], { cwd, encoding: 'utf8', env: { FORMAT } });
    expect(stderr).toMatch(expected);
  });

  it('does not throw when stderr cannot be written', () => {
    const readOnly = openSync(__filename, 'r');
    const { signal } = spawnSync(process.execPath, ['-e', program ?? ''], {
      cwd,
      stdio: ['ignore', 'ignore', readOnly],
    });
    closeSync(readOnly);
    expect(signal).toBe('SIGKILL');
  });
});
