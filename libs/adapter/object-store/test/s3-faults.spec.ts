import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import type { ObjectStore, StoreResult } from '@milena/platform';
import { openObjectStore } from '../src/index';
import { FakeS3Server, sendError, useTestCredentials } from './fake-s3-server';

const { signal } = new AbortController();
const SHORT_TIMEOUT_MS = 300;
const RANGE = { position: 2, length: 4 };
const PIECE = Buffer.alloc(256 * 1024);
let server: FakeS3Server;
let endpoint: string;
let store: ObjectStore;

function open(timeoutMs: number, url = 's3://bucket/prefix'): ObjectStore {
  return openObjectStore({
    url,
    timeoutMs,
    s3: { endpoint, region: undefined, isPathStyle: undefined, ca: undefined },
  });
}

async function outcomeOf(call: Promise<StoreResult<unknown>>): Promise<string> {
  const result = await call;
  return result.ok ? 'ok' : `${result.error.kind}: ${result.error.message}`;
}

function respond(status: number, headers: Record<string, string | number>, body: string): void {
  server.script.push((_, response) => response.writeHead(status, headers).end(body));
}

/** Resolves when the next request arrives, which gets no response unless the test sends one. */
function nextRequest(): Promise<[IncomingMessage, ServerResponse]> {
  return new Promise((resolve) => server.script.push((...exchange) => resolve(exchange)));
}

/** A body of 1 GiB, which counts the bytes that the store has taken. */
function largeBody() {
  const body = {
    sizeBytes: 1024 ** 3,
    takenBytes: 0,
    next: () => {
      body.takenBytes += PIECE.length;
      return Promise.resolve(PIECE);
    },
  };
  return body;
}

beforeEach(async () => {
  useTestCredentials();
  server = new FakeS3Server();
  endpoint = await server.start();
  server.objects.set('bucket/prefix/a', Buffer.from('0123456789'));
  store = open(30_000);
});
afterEach(() => server.stop());

describe('error responses', () => {
  it.each([
    [404, 'NoSuchBucket', 'rejected'],
    [301, 'PermanentRedirect', 'rejected'],
    [403, 'SignatureDoesNotMatch', 'denied'],
    [400, 'ExpiredToken', 'denied'],
    [400, 'RequestTimeout', 'unavailable'],
    [409, 'ConditionalRequestConflict', 'unavailable'],
    [500, 'InternalError', 'unavailable'],
    [503, 'SlowDown', 'throttled'],
    [429, 'TooManyRequests', 'throttled'],
  ])('reports HTTP %i %s as %s, without a retry', async (status, code, kind) => {
    server.script.push((_, response) => sendError(response, status, code));
    expect(await outcomeOf(store.get('a', 10, signal))).toBe(
      `${kind}: failed to get s3://bucket/prefix/a: HTTP ${status} ${code}: text of ${code}`,
    );
    expect(server.requests).toHaveLength(1);
  });

  it("does not take a proxy's 404 for a missing object, or its page for an empty listing", async () => {
    respond(404, {}, '<html><body>Not Found</body></html>');
    expect(await outcomeOf(store.get('a', 10, signal))).toMatch(/^rejected: .*HTTP 404/);
    respond(200, {}, '<html><body>Welcome</body></html>');
    expect(await outcomeOf(store.list('', undefined, signal))).toMatch(/^unavailable: .*not a listing/);
  });

  it('reports a store that does not listen', async () => {
    server.stop();
    expect(await outcomeOf(store.get('a', 10, signal))).toMatch(/^unavailable: .*ECONNREFUSED/);
  });

  it('reports the error of one key of a delete', async () => {
    const errorOf = (key: string, code: string) => `<Error><Key>${key}</Key><Code>${code}</Code></Error>`;
    respond(200, {}, `<DeleteResult>${errorOf('a', 'NoSuchKey')}${errorOf('b', 'AccessDenied')}</DeleteResult>`);
    expect(await outcomeOf(store.delete(['a', 'b'], signal))).toMatch(/^denied: .*AccessDenied for b/);
  });

  it.each(['<Error><Code>InternalError</Code></Error>', '<Error><Code>InternalError</Code></Error>\n', '', '  '])(
    'fails a copy whose status is 200 and whose body is %j',
    async (body) => {
      respond(200, {}, body);
      expect(await outcomeOf(store.copyFrom(open(1, 's3://bucket/other'), 'a', signal))).toMatch(/^unavailable/);
    },
  );
});

describe('responses with the wrong bytes', () => {
  it('fails an upload that the store confirms before it has read the body, and closes its connection', async () => {
    const call = outcomeOf(store.put('b', largeBody(), { signal }));
    const [{ socket }, response] = await nextRequest();
    const closed = new Promise((resolve) => socket.on('close', resolve));
    response.end();
    expect(await call).toMatch(/^unavailable: .*confirmed the object before it was sent/);
    await closed;
  });

  it.each([
    ['get', 500, () => store.get('a', 10, signal)],
    ['put', 200, () => store.put('a', Buffer.alloc(1), { signal })],
    ['list', 200, () => store.list('', undefined, signal)],
    ['delete', 200, () => store.delete(['a'], signal)],
  ])('does not buffer a huge response to %s with status %i', async (_operation, status, call) => {
    respond(status, {}, ' '.repeat(9 * 1024 * 1024));
    expect(await outcomeOf(call())).toMatch(/^unavailable: .*the response is larger than 8388608 bytes/);
  });

  it('fails if the connection ends within the body', async () => {
    server.script.push((_, response) =>
      response.writeHead(200, { 'content-length': 10 }).write('012', () => response.destroy()),
    );
    expect(await outcomeOf(store.get('a', 10, signal))).toMatch(/^unavailable/);
  });

  it.each([
    ['the whole object', 200, { 'content-length': 4 }, '0123', /^rejected: .*ignores the Range header/],
    ['another range', 206, { 'content-range': 'bytes 0-3/10' }, '0123', /^rejected: .*ignores the Range header/],
    ['a part of the range', 206, { 'content-range': 'bytes 2-3/10' }, '23', /^unavailable: .*ended after 2 bytes/],
    ['more than the range', 206, { 'content-range': 'bytes 2-9/10' }, '23456789', /^rejected: .*larger than 4/],
  ])('fails a range request that gets %s', async (_what, status, headers, body, outcome) => {
    respond(status, headers, body);
    expect(await outcomeOf(store.getRange('a', RANGE, signal))).toMatch(outcome);
  });

  it("continues a listing whose first page has only other programs' objects", async () => {
    for (let index = 0; index < 1_000; index += 1) server.objects.set(`bucket/prefix/${index}/`, Buffer.alloc(0));
    const objects = [{ key: 'a', sizeBytes: 10 }];
    expect(await store.list('', undefined, signal)).toEqual({ ok: true, value: { objects, hasMore: false } });
  });
});

describe('a call that makes no progress (Aiven 820)', () => {
  const TIMED_OUT = /^unavailable: .*no progress for 300 ms/;

  it('ends an upload that the store does not read, and has not buffered the body', async () => {
    const body = largeBody();
    void nextRequest();
    expect(await outcomeOf(open(SHORT_TIMEOUT_MS).put('b', body, { signal }))).toMatch(TIMED_OUT);
    expect(body.takenBytes).toBeLessThan(64 * 1024 * 1024);
  });

  it('ends an upload that gets no response, and closes its connection', async () => {
    const closed = nextRequest().then(([request]) => once(request.resume().socket, 'close'));
    expect(await outcomeOf(open(1_000).put('b', PIECE, { signal }))).toMatch(/^unavailable: .*no progress/);
    await closed;
  });

  it('ends an upload whose body hangs', async () => {
    const body = { sizeBytes: 1, next: () => new Promise<undefined>(() => {}) };
    expect(await outcomeOf(open(SHORT_TIMEOUT_MS).put('b', body, { signal }))).toMatch(TIMED_OUT);
  });

  it('ends a download whose body stops', async () => {
    server.script.push((_, response) => response.writeHead(200, { 'content-length': 10 }).write('012'));
    expect(await outcomeOf(open(SHORT_TIMEOUT_MS).get('a', 10, signal))).toMatch(TIMED_OUT);
  });

  it.each([
    ['get', 200, (slow: ObjectStore) => slow.get('a', 1_000_000, signal)],
    ['get', 500, (slow: ObjectStore) => slow.get('a', 1_000_000, signal)],
    ['getRange', 200, (slow: ObjectStore) => slow.getRange('a', { position: 0, length: 1_000_000 }, signal)],
    ['put', 200, (slow: ObjectStore) => slow.put('a', Buffer.alloc(1), { signal })],
    ['list', 200, (slow: ObjectStore) => slow.list('', undefined, signal)],
    ['delete', 200, (slow: ObjectStore) => slow.delete(['a'], signal)],
    ['copyFrom', 200, (slow: ObjectStore) => slow.copyFrom(store, 'a', signal, 'b')],
  ])('ends a %s whose response with status %i trickles, and closes its connection', async (_name, status, call) => {
    const closed = nextRequest().then(async ([request, response]) => {
      request.resume();
      response.writeHead(status, { 'content-length': 1_000_000 });
      while (!response.closed) await delay(20, response.write(' '));
    });
    expect(await outcomeOf(call(open(SHORT_TIMEOUT_MS)))).toMatch(/^unavailable: .*no progress/);
    if (server.requests.length > 0) await closed;
  });

  it('ends a listing whose empty pages never end', async () => {
    const sendPage = (_: IncomingMessage, response: ServerResponse): void => {
      server.script.push(sendPage);
      const token = `<NextContinuationToken>${server.requests.length}</NextContinuationToken>`;
      const page = `<ListBucketResult><IsTruncated>true</IsTruncated>${token}</ListBucketResult>`;
      void delay(20).then(() => response.end(page));
    };
    server.script.push(sendPage);
    expect(await outcomeOf(open(SHORT_TIMEOUT_MS).list('', undefined, signal))).toMatch(TIMED_OUT);
  });

  it('lets a large download take longer than the timeout', async () => {
    const call = open(1_000).get('a', 25 * PIECE.length, signal);
    const [, response] = await nextRequest();
    for (let piece = 0; piece < 25; piece += 1) await delay(50, response.write(PIECE));
    response.end();
    expect(await call).toMatchObject({ ok: true, value: { length: 25 * PIECE.length } });
  });

  it('lets an upload that its caller throttles take longer than the timeout', async () => {
    const body = { sizeBytes: 25, next: () => delay(50, Buffer.alloc(1)) };
    expect(await outcomeOf(open(1_000).put('b', body, { signal }))).toBe('ok');
  });

  it('ends a lookup of credentials, and starts another for the next call', async () => {
    delete process.env['AWS_ACCESS_KEY_ID'];
    process.env['AWS_CONTAINER_CREDENTIALS_FULL_URI'] = `${endpoint}/credentials`;
    const controller = new AbortController();
    const call = outcomeOf(store.get('a', 10, controller.signal));
    const [, response] = await nextRequest();
    response.writeHead(200).write(' ');
    controller.abort();
    expect(await call).toMatch(/^aborted/);
    const Expiration = new Date(Date.now() + 3_600_000).toISOString();
    const credentials = JSON.stringify({ AccessKeyId: 'of-role', SecretAccessKey: 's', Token: 't', Expiration });
    respond(200, {}, credentials);
    expect(await outcomeOf(store.get('a', 10, signal))).toBe('ok');
    expect(server.requests.at(-1)?.headers.authorization).toContain('Credential=of-role/');
    response.end(credentials);
  });
});

describe('connections and credentials', () => {
  it('reports missing credentials as denied, and sends no request', async () => {
    delete process.env['AWS_ACCESS_KEY_ID'];
    expect(await outcomeOf(store.get('a', 10, signal))).toMatch(/^denied: .*failed to get AWS credentials/);
    expect(server.requests).toEqual([]);
  });

  it('names the config if the region is missing', async () => {
    const s3 = { endpoint: undefined, region: undefined, isPathStyle: undefined, ca: undefined };
    const call = openObjectStore({ url: 's3://bucket', timeoutMs: 30_000, s3 }).get('a', 10, signal);
    expect(await outcomeOf(call)).toMatch(/^rejected: .*remote.log.storage.s3.region/);
  });

  it('reuses one connection, and does not hash an upload', async () => {
    await store.put('b', Buffer.alloc(3_000_000), { signal });
    await store.getRange('b', RANGE, signal);
    await store.get('missing', 1, signal);
    await store.list('', undefined, signal);
    expect(new Set(server.requests.map(({ socket }) => socket)).size).toBe(1);
    expect(server.requests[0]?.headers['x-amz-content-sha256']).toBe('UNSIGNED-PAYLOAD');
  });

  it("reads while more uploads hang than the SDK's pool has connections", async () => {
    const controller = new AbortController();
    const arrivals = Array.from({ length: 60 }, nextRequest);
    const uploads = arrivals.map(() =>
      store.put('b', Buffer.alloc(1), { signal: AbortSignal.any([controller.signal]) }),
    );
    await Promise.all(arrivals);
    expect(await outcomeOf(store.getRange('a', RANGE, signal))).toBe('ok');
    controller.abort();
    await Promise.all(uploads);
  });

  it('ends an upload that the store rejects before it has read the body', async () => {
    const body = largeBody();
    server.script.push((request, response) => request.once('data', () => sendError(response, 403, 'AccessDenied')));
    expect(await outcomeOf(store.put('b', body, { signal }))).toMatch(/^denied/);
    expect(body.takenBytes).toBeLessThan(body.sizeBytes);
  });
});

it.each([405, 501])('deletes objects one by one if the store responds to DeleteObjects with %d', async (status) => {
  server.script.push((_, response) => sendError(response, status, 'NotImplemented'));
  respond(204, {}, '');
  server.script.push((_, response) => sendError(response, 404, 'NoSuchKey'));
  expect(await outcomeOf(store.delete(['a', 'b'], signal))).toBe('ok');
  expect(server.requests.slice(1).map(({ method, url }) => `${method} ${url?.split('?')[0]}`)).toEqual([
    'DELETE /bucket/prefix/a',
    'DELETE /bucket/prefix/b',
  ]);
});
