import { once } from 'node:events';
import { createServer, request, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { failure, success } from '@milena/model';
import { RestListener } from '../src/rest-listener';

const KIB = 1024;
let server: Server;
let bodies: string[];

beforeEach(async () => {
  bodies = [];
  const listener = new RestListener({
    identify: ({ authorization }) =>
      Promise.resolve(
        authorization === 'wrong' ? failure('SASL_AUTHENTICATION_FAILED', 'no') : success(`User:${authorization}`),
      ),
    handle({ url, body }) {
      bodies.push(body);
      return Promise.resolve({ status: 200, body: 'x'.repeat(Number(url.slice(1))) });
    },
    requestBytesMax: 40 * KIB,
    bufferedBytesMax: 50 * KIB,
  });
  server = createServer((incoming, response) => {
    const { authorization = '' } = incoming.headers;
    void listener.handle(incoming, response, { peer: '127.0.0.1:1', authorization }, () => undefined);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
});
afterEach(() => server.close().closeAllConnections());

/** Begins a POST with a chunked body, unless the headers have a length. The response has `responseBytes`. */
function begin(headers: Record<string, string | number> = {}, responseBytes = 0) {
  const { port } = server.address() as AddressInfo;
  const options = { host: '127.0.0.1', port, method: 'POST', path: `/${responseBytes}`, headers, agent: false };
  const sent = request(options).on('error', () => undefined);
  const response = new Promise<IncomingMessage>((resolve) => sent.on('response', resolve));
  return { sent, status: response.then(async (each) => (await text(each), each.statusCode)) };
}

function post(body: string | Buffer, headers = {}, responseBytes = 0) {
  const { sent, status } = begin(headers, responseBytes);
  sent.write(body);
  sent.end();
  return status;
}

/** Sends the first 30 KiB of a body, and resolves when the listener has them. */
async function stall() {
  const { sent, status } = begin();
  const received = new Promise<IncomingMessage>((resolve) => {
    server.once('request', (incoming: IncomingMessage) => {
      let size = 0;
      // Later than the listener's own handler, which authenticates first.
      incoming.once('resume', () =>
        incoming.on('data', ({ length }: Buffer) => (size += length) === 30 * KIB && resolve(incoming)),
      );
    });
  });
  sent.write('x'.repeat(30 * KIB));
  return { sent, status, incoming: await received };
}

describe('RestListener', () => {
  it('passes on a body whose characters span chunks', async () => {
    const { sent, status } = begin();
    for (const byte of Buffer.from('"한"')) sent.write(Buffer.of(byte));
    sent.end();
    expect([await status, bodies]).toEqual([200, ['"한"']]);
  });

  it.each([
    [401, { authorization: 'wrong', 'content-length': 10 }],
    [403, { origin: 'https://evil.example', 'content-length': 10 }],
    [413, { 'content-length': 40 * KIB + 1 }],
  ])('responds with %d to the headers %j alone', async (expected, headers) => {
    const { sent, status } = begin(headers);
    sent.flushHeaders();
    expect([await status, bodies]).toEqual([expected, []]);
  });

  it('rejects a chunked body above the limit, and one that is not UTF-8', async () => {
    expect(await post('x'.repeat(40 * KIB + 1))).toBe(413);
    expect(await post(Buffer.of(0x22, 0xff, 0x22))).toBe(400);
    expect(bodies).toEqual([]);
  });

  it('rejects only large bodies while a slow client holds the memory', async () => {
    const slow = await stall();
    expect(await post('x'.repeat(30 * KIB))).toBe(429);
    expect(await post('', {}, 30 * KIB)).toBe(429);
    expect(await post('x'.repeat(16 * KIB), {}, 16 * KIB)).toBe(200);
    slow.sent.end();
    expect(await slow.status).toBe(200);
    for (let round = 0; round < 3; round++) expect(await post('x'.repeat(30 * KIB), {}, 60 * KIB)).toBe(200);
  });

  it('leaves memory to other users', async () => {
    await stall();
    const body = 'x'.repeat(17 * KIB);
    expect([await post(body), await post(body, { authorization: 'bob' })]).toEqual([429, 200]);
  });

  it('frees the memory of a client that disconnects, and does not handle its request', async () => {
    const { sent, incoming } = await stall();
    sent.destroy();
    await new Promise((resolve) => incoming.once('close', resolve));
    expect(await post('y'.repeat(30 * KIB))).toBe(200);
    expect(bodies).toHaveLength(1);
  });
});
