// Tests how milena-kafka behaves with the process that started it.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { test } from 'node:test';
import { startKafka } from 'milena-kafka';
import { consumerOf, patiently } from './clients.mjs';

const starts = Number(process.env.STARTS);

/** Starts a process group and resolves on its first output. `ended` resolves to its exit code. */
async function launch(...args) {
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'], detached: true });
  const ended = once(child, 'exit').then(([code]) => code);
  return { child, ended, output: String(await once(child.stdout, 'data')) };
}

const script = (text) => launch('--input-type=module', '-e', text);
const starting = (options) =>
  `import { startKafka } from 'milena-kafka'; console.log((await startKafka(${JSON.stringify(options)})).brokers[0]);`;

test('a process that forgets to stop it ends', async () => {
  assert.equal(await (await script(starting({}))).ended, 0);
});

test('the compile cache is written once, rebuilt when corrupt, and skipped when it cannot be written', async () => {
  const directory = 'node_modules/.cache/milena-kafka';
  const cacheFile = `${directory}/${process.versions.v8}-${process.arch}`;
  async function runAWhile() {
    const { ended } = await script(`${starting({})} setTimeout(() => 0, 2e3);`);
    assert.equal(await ended, 0);
  }
  rmSync(directory, { recursive: true, force: true });
  await runAWhile();
  const first = readFileSync(cacheFile);
  await runAWhile();
  assert.ok(readFileSync(cacheFile).equals(first), 'the cache is not used');
  const corrupted = Buffer.from(first).fill(0xff, first.length >> 1);
  writeFileSync(cacheFile, corrupted);
  await runAWhile();
  assert.ok(!readFileSync(cacheFile).equals(corrupted), 'the corrupt cache was not replaced');
  rmSync(directory, { recursive: true });
  writeFileSync(directory, 'in the way');
  await runAWhile();
  rmSync(directory);
});

test('kill -9 leaves no process, no port and no lock, 20 times', async () => {
  const dataDir = mkdtempSync('data-');
  for (let round = 0; round < 20; round += 1) {
    const { child, ended, output } = await script(
      `${starting(round % 5 === 0 ? { dataDir } : {})} setInterval(() => 0, 1e3);`,
    );
    child.kill('SIGKILL');
    await ended;
    assert.throws(() => process.kill(-Number(child.pid), 0), { code: 'ESRCH' });
    await assert.rejects(once(connect(Number(output.split(':')[1]), '127.0.0.1'), 'connect'), { code: 'ECONNREFUSED' });
  }
});

for (const developmentDefaults of [true, false])
  test(`a member that was killed is let go before its session ends: ${developmentDefaults}`, async (t) => {
    const kafka = await startKafka({
      topics: ['orders'],
      developmentDefaults,
      config: { 'group.initial.rebalance.delay.ms': 0 },
    });
    t.after(() => kafka.stop());
    const { child, ended } = await script(
      `import { consumerOf } from './clients.mjs'; await consumerOf({ after() {} }, { brokers: ['${kafka.brokers}'] }); console.log();`,
    );
    child.kill('SIGKILL');
    await ended;
    const emptied = kafka.waitForGroup('billing', { members: 0, timeout: developmentDefaults ? '20s' : '1500ms' });
    await (developmentDefaults ? emptied : assert.rejects(emptied, /Stable with a lag of 0 and 1 members/));
  });

test('without developmentDefaults, has no offsets topic until a client needs it', async (t) => {
  const kafka = await startKafka({ topics: ['orders'], developmentDefaults: false });
  t.after(() => kafka.stop());
  assert.deepEqual(await kafka.offsets('orders', { group: 'billing' }), [
    { partition: 0, leader: 1, start: 0, end: 0 },
  ]);
  await assert.rejects(kafka.waitForGroup('billing', { members: 1, timeout: 20 }), /group billing does not exist/);
  await kafka.reset();
  await kafka.clock.advance('1h');
  await assert.rejects(kafka.offsets('__consumer_offsets'), /there is no topic/);
});

test('the command serves a seed until it is stopped', async (t) => {
  writeFileSync(
    'topics.yaml',
    'topics:\n  empty:\n  orders:\n    messages:\n      - { key: a, value: { paid: true } }\n',
  );
  const { child, ended, output } = await launch(
    'node_modules/.bin/milena-kafka',
    '--port',
    '0',
    '--seed',
    'topics.yaml',
  );
  t.after(() => child.kill());
  const first = Promise.withResolvers();
  const consumer = await consumerOf(t, { brokers: output.match(/127\S+\d/) }, { work: first.resolve });
  await first.promise;
  await consumer.disconnect();
  child.kill('SIGINT');
  assert.deepEqual([consumer.seen, await ended], [['{"paid":true}'], 0]);
});

test('the registry is loaded only by a cluster that has one', async (t) => {
  const files = ['schema-registry.js', 'schema-worker.js'].map((name) => `node_modules/milena-kafka/${name}`);
  for (const file of files) renameSync(file, `${file}.hidden`);
  t.after(() => files.forEach((file) => renameSync(`${file}.hidden`, file)));
  const kafka = await startKafka({ topics: { orders: { messages: ['a'] } } });
  t.after(() => kafka.stop());
  assert.equal((await kafka.messages('orders')).length, 1);
  await assert.rejects(kafka.fresh({ schemaRegistry: true }), /schema-registry\.js/);
});

test('the command serves the subjects of a seed', async (t) => {
  writeFileSync('subjects.yaml', 'schemaRegistry:\n  subjects:\n    a: { schema: { type: int } }\n');
  const { child, output } = await launch('node_modules/.bin/milena-kafka', '--port', '0', '--seed', 'subjects.yaml');
  t.after(() => child.kill());
  assert.deepEqual(await (await fetch(`${output.match(/http:\S+\d/)}/subjects`)).json(), ['a']);
});

/**
 * Checks for leaks after the first quarter of the starts: descriptors do not grow, and `measure` grows less than
 * `mbMax`.
 */
async function startOften(t, { count, start, measure, mbMax }) {
  const seen = [];
  for (let done = 1; done <= count; done += 1) {
    const kafka = await start({ topics: { orders: { messages: [{ value: 'x'.repeat(100_000) }] } } });
    await kafka.messages('orders', { until: 1, ...patiently });
    await kafka.stop();
    assert.ok(globalThis.gc, 'run with --expose-gc');
    globalThis.gc();
    if (done === count >> 2 || done === count)
      seen.push({ mb: Math.round((await measure()) / 1e6), descriptors: readdirSync('/dev/fd').length });
  }
  const [early, late] = seen;
  t.diagnostic(`measured: ${t.name}: after a quarter and at the end ${JSON.stringify(seen)}`);
  assert.ok(late.descriptors <= early.descriptors && late.mb < early.mb + mbMax, JSON.stringify(seen));
}

test(`${starts} servers one after the other`, (t) =>
  startOften(t, { count: starts, start: startKafka, measure: process.memoryUsage.rss, mbMax: 50 }));

test('200 clusters of one server one after the other', async (t) => {
  const [[thread], kafka] = await Promise.all([once(process, 'worker'), startKafka()]);
  async function measure() {
    await once((await thread.getHeapSnapshot()).resume(), 'end'); // the one way to have another thread collect its garbage
    const { used_heap_size: heap, external_memory: buffers } = await thread.getHeapStatistics();
    return heap + buffers;
  }
  thread.ref();
  await startOften(t, { count: 200, start: kafka.fresh, measure, mbMax: 10 }).finally(kafka.stop);
});
