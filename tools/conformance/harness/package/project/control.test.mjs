// Tests `milena-kafka --control` as a client in another language uses it. PAGE is the text of its manual page.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { after, test } from 'node:test';

const server = spawn(process.execPath, ['node_modules/.bin/milena-kafka', '--control'], {
  stdio: ['pipe', 'pipe', 'inherit'],
});
after(() => server.kill());
const lines = createInterface({ input: server.stdout })[Symbol.asyncIterator]();
const receive = async () => JSON.parse(String((await lines.next()).value));
function send(line) {
  server.stdin.write(`${line}\n`);
  return receive();
}
const request = (method, params, cluster = 1) => JSON.stringify({ id: 7, cluster, method, params });
const greeting = await receive();
const started = await send('{"id":0,"method":"start","params":{"topics":["orders"]}}');

test('greets with its version, and numbers clusters from 1', () => {
  assert.equal(greeting.protocol, 1);
  assert.equal(started.result.cluster, 1);
});

/** @type {[string, number | null, RegExp][]} */
const mistakes = [
  ['{"id":', null, /must be a JSON object on one line/],
  ['null', null, /must be a JSON object on one line/],
  ['{"method":"start"}', null, /id is required/],
  ['{"id":7}', 7, /method is required/],
  ['{"id":7,"method":"start","args":[]}', 7, /unknown property args in the request/],
  ['{"id":7,"method":"reset"}', 7, /cluster is required/],
  ['{"id":7,"method":"start","params":{"__proto__":{"brokers":3}}}', 7, /unknown property __proto__/],
  [
    '{"id":7,"cluster":1,"method":"offsets","params":{"__proto__":{"topic":"orders"}}}',
    7,
    /unknown property __proto__/,
  ],
  [request('reset', {}, 9), 7, /unknown cluster 9/],
  [request('clock.advanse'), 7, /unknown method clock.advanse; try clock.advance/],
  [request('__proto__'), 7, /unknown method __proto__/],
  [request('constructor'), 7, /unknown method constructor/],
  [request('start', []), 7, /params must be an object/],
  [request('start', { dataDir: 5 }), 7, /dataDir must be a string/],
  [request('stop', { now: true }), 7, /unknown property now/],
  [request('offsets'), 7, /topic is required/],
  [request('offsets', { topic: 5 }), 7, /topic must be a string, got 5/],
  [request('offsets', { topic: 'orders', grup: 'a' }), 7, /did you mean group/],
  [request('produce', { topic: 'orders', messages: 'a' }), 7, /messages must be an array/],
  [request('read', { topic: 'orders', from: [-1] }), 7, /from\[0\] must be an integer/],
  [request('read', { topic: 'orders', raw: 'yes' }), 7, /raw must be true or false/],
  [request('clock.advance', { by: -1 }), 7, /invalid duration -1 for by/],
  [request('produce', { topic: 'orders', messages: [{ value: { $bytes: 'a!b?' } }] }), null, /\$bytes must be base64/],
  [request('faults.dropResponse', { api: 'Produce', broker: 9 }), 7, /broker 9 does not exist/],
  [request('faults.closeConnections', { broker: 9 }), 7, /broker 9 does not exist/],
];
for (const [line, id, expected] of mistakes)
  test(`rejects ${line}`, async () => {
    const response = await send(line);
    assert.equal(response.id, id);
    assert.match(response.error, expected);
  });

test('carries bytes, and characters that other programs take for line breaks', async () => {
  const text = 'é\u2028'.repeat(50_000);
  await send(request('produce', { topic: 'orders', messages: [{ key: { $bytes: '/wA=' }, value: text }] }));
  const [{ key, value }] = (await send(request('read', { topic: 'orders' }))).result.messages;
  assert.deepEqual(key, { $bytes: '/wA=' });
  assert.ok(Buffer.from(value.$bytes, 'base64').toString() === text);
});

test('the manual lists exactly the methods of the server', async () => {
  const { error } = await send(request('x'.repeat(50)));
  const [, table] = String(process.env.PAGE).split(/^##+ (?:Methods|Read messages)$/m);
  const documented = [...table.matchAll(/^\| `(\S+)`/gm)].map(([, method]) => method);
  assert.deepEqual(documented.sort(), error.split('; try ')[1].split(', ').sort());
});

test('a waiting request delays neither the next one nor the exit at the end of stdin', async () => {
  server.stdin.write(`${request('waitForGroup', { group: 'nobody', timeout: '1h' })}\n`);
  assert.deepEqual(await send('{"id":8,"cluster":1,"method":"finishReset"}'), { id: 8, result: null });
  server.stdin.end();
  assert.deepEqual(await once(server, 'exit'), [0, null]);
});
