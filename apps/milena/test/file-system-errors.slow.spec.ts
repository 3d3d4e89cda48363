import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildBundles, bundle } from './dev-process';

jest.setTimeout(60_000);

const cwd = mkdtempSync(join(tmpdir(), 'milena-file-errors-'));
const BROKER = ['node.id=1', 'process.roles=broker', 'controller.listener.names=CONTROLLER', 'log.dirs=link/data'];

beforeAll(() => {
  buildBundles();
  writeFileSync(join(cwd, 'file'), '');
  symlinkSync('missing', join(cwd, 'link'));
  writeFileSync(join(cwd, 'broker'), [...BROKER, 'controller.quorum.bootstrap.servers=localhost:9093'].join('\n'));
});
afterAll(() => rmSync(cwd, { recursive: true }));

it.each([
  ['a call of node:fs', 'init file/cluster', /ENOTDIR.*file/],
  ['a log directory', 'storage format --config broker --cluster-id a', /link\/data: E[A-Z]+/],
  ['a full stdout', 'storage random-uuid > /dev/full', /ENOSPC/],
])('a file system error of %s is reported in one line', (_, line, message) => {
  const command = `"${process.execPath}" "${bundle('milena')}" ${line}`;
  const { status, stderr } = spawnSync('sh', ['-c', command], { cwd, encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 1, stderr: expect.stringMatching(/^milena: .*\n$/) });
  expect(stderr).toMatch(message);
});
