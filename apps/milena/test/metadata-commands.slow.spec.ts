import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildBundles, bundle, run, Running, startDev } from './dev-process';
import { batch, TemporaryMetadataLog, snapshot, topic, WRITTEN } from './metadata-log';
import { until } from './until';

jest.setTimeout(60_000);

const tails: Running[] = [];
afterEach(async () => {
  for (const tail of tails.splice(0)) await tail.stop();
});

function tailing(path: string, ...args: readonly string[]): Running {
  const tail = Running.start([process.execPath, bundle('milena'), 'metadata', 'tail', '-f', path, ...args]);
  tails.push(tail);
  return tail;
}

/** Returns the value of `key` in each complete JSON line of stdout. */
function reported(tail: Running, key: string): readonly unknown[] {
  const lines = tail.stdout.split('\n').slice(0, -1);
  return lines.map((line) => (JSON.parse(line) as Readonly<Record<string, unknown>>)[key]);
}

/** Interrupts a command that runs until a signal, and checks that it reported no error. */
async function interrupt(tail: Running): Promise<void> {
  tail.child.kill('SIGINT');
  await until(() => tail.child.exitCode !== null || tail.child.signalCode !== null);
  await tail.stop();
  expect([tail.child.exitCode, tail.child.signalCode, tail.stderr]).toEqual([null, 'SIGINT', '']);
}

describe('metadata tail --follow on a log that is being written', () => {
  let log: TemporaryMetadataLog;
  beforeAll(buildBundles);
  beforeEach(() => (log = new TemporaryMetadataLog()));
  afterEach(() => log.remove());

  it('prints each record once, across a partially written batch and segment boundaries, until a signal', async () => {
    const halved = batch({ at: 3 }, topic('d'), topic('e'));
    log.append(0, batch({ at: 0 }, topic('a'), topic('b'), topic('c')), halved.subarray(0, 70));
    const tail = tailing(log.path, '-n', '2', '-o', 'json');
    await until(() => reported(tail, 'name').length === 2);
    log.append(0, halved.subarray(70));
    await until(() => reported(tail, 'name').includes('e'));
    log.append(0, batch({ at: 5 }, topic('f')));
    log.append(6, batch({ at: 6 }, topic('g')));
    await until(() => reported(tail, 'name').includes('g'));
    await interrupt(tail);
    expect(reported(tail, 'name')).toEqual(['b', 'c', 'd', 'e', 'f', 'g']);
    expect(reported(tail, 'offset')).toEqual([1, 2, 3, 4, 5, 6]);
  });

  it('starts at the initial snapshot and continues after the log is replaced by another snapshot', async () => {
    log.addSnapshot(100, snapshot(WRITTEN, topic('old')));
    log.append(100);
    const tail = tailing(log.path, '-o', 'json');
    await until(() => reported(tail, 'name').includes('old'));
    log.append(100, batch({ at: 100 }, topic('new')));
    await until(() => reported(tail, 'name').includes('new'));
    log.replace(200, snapshot(WRITTEN, topic('newer')));
    log.append(200, batch({ at: 200 }, topic('newest')));
    await until(() => reported(tail, 'name').includes('newest'));
    tail.child.stdout?.destroy();
    log.append(200, batch({ at: 201 }, topic('unread')));
    await until(() => tail.child.exitCode === 0);
    expect(tail.stderr).toBe('');
  });

  it('prints only new records with -n 0, and the last ten without -n', async () => {
    const names = Array.from({ length: 12 }, (_, at) => `t${at}`);
    log.append(0, batch({ at: 0 }, ...names.map(topic)));
    const { stdout } = await run('milena', 'metadata', 'tail', log.path, '-o', 'ndjson');
    expect(stdout.match(/t\d+(?=")/g)).toEqual(names.slice(2));
    const tail = tailing(log.path, '-n', '0', '-o', 'json');
    let end = 12;
    await until(() => {
      log.append(0, batch({ at: end++ }, topic('new')));
      return tail.stdout.includes('\n');
    });
    await interrupt(tail);
    expect(new Set(reported(tail, 'name'))).toEqual(new Set(['new']));
  });

  it('exits with 1 at a corrupt batch', async () => {
    log.append(0, batch({ at: 0 }, topic('a')));
    const tail = tailing(log.path, '-o', 'json');
    await until(() => reported(tail, 'name').length === 1);
    const corrupt = batch({ at: 1 }, topic('b'));
    corrupt.writeUInt8(corrupt.readUInt8(corrupt.length - 1) ^ 1, corrupt.length - 1);
    log.append(0, corrupt);
    await until(() => tail.child.exitCode !== null);
    expect(await tail.stop()).toBe(1);
    expect(tail.stderr).toMatch(/^milena: .*\/0{20}\.log: the batch at offset 1 fails its CRC\n$/);
    expect(reported(tail, 'name')).toEqual(['a']);
  });
});

describe('the metadata log of a running controller', () => {
  let dir: string;
  beforeAll(buildBundles);
  beforeEach(() => (dir = mkdtempSync(join(tmpdir(), 'milena-metadata-'))));
  afterEach(() => rmSync(dir, { recursive: true, force: true }));

  it('can be read with tail, why and at while topics are created', async () => {
    const { dev, ready } = await startDev(
      join(dir, '.milena', 'dev'),
      '--gateways',
      '0',
      '--shims',
      '0',
      '--registries',
      '0',
    );
    const path = join(dir, '.milena', 'dev', 'controller-101');
    const tail = tailing(path, '-n', '1', '-o', 'json');
    await until(() => reported(tail, 'offset').length > 0);
    for (const name of ['orders', 'bills']) await run('milena', 'topic', 'create', name, '-b', ready.bootstrap);
    await until(() => reported(tail, 'name').includes('bills'));
    await interrupt(tail);
    const made = Number(reported(tail, 'offset')[reported(tail, 'name').indexOf('bills')]);

    const why = await run('milena', 'why', 'bills-0', path, '-o', 'ndjson');
    expect(JSON.parse(why.stdout.split('\n', 1)[0] ?? '')).toMatchObject({ role: 'change', offset: made });
    expect(await run('milena', 'why', 'nothing-0', path)).toEqual({
      code: 3,
      stdout: '',
      stderr: 'milena: nothing-0: not found in the metadata log\n',
    });
    const before = await run('milena', 'metadata', 'at', `${made - 1}`, path);
    const then = await run('milena', 'metadata', 'at', new Date().toISOString(), path);
    const topics = ({ stdout }: { readonly stdout: string }) =>
      [...stdout.matchAll(/^TopicRecord \{"name":"(\w+)"/gm)].map(([, name]) => name).sort();
    expect([topics(before), topics(then)]).toEqual([['orders'], ['bills', 'orders']]);
    expect(await dev.stop()).toBe(0);
  });
});
