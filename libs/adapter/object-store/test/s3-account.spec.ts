import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ObjectStore, StoreResult } from '@milena/platform';
import { openObjectStore } from '../src/index';
import { FakeS3Server, sendError, useTestCredentials } from './fake-s3-server';

const { signal } = new AbortController();
let server: FakeS3Server;
let store: ObjectStore;
let source: ObjectStore;

const CALLS: Readonly<Record<string, () => Promise<StoreResult<unknown>>>> = {
  get: () => store.get('a', 10, signal),
  getRange: () => store.getRange('a', { position: 2, length: 4 }, signal),
  list: () => store.list('', undefined, signal),
  delete: () => store.delete(['b'], signal),
  copyFrom: () => store.copyFrom(source, 'a', signal, 'b'),
};
const put = () => store.put('b', Buffer.of(1), { signal });

async function outcomeOf(call: Promise<StoreResult<unknown>>): Promise<string> {
  const result = await call;
  return result.ok ? 'ok' : `${result.error.kind}: ${result.error.message}`;
}

/** The access key and the region of each request's signature. */
function signatures(): readonly { readonly key: string; readonly region: string }[] {
  return server.requests.map(({ headers }) => {
    const [, key = '', region = ''] = /Credential=(.*?)\/\d+\/(.*?)\//.exec(headers.authorization ?? '') ?? [];
    return { key, region };
  });
}

beforeEach(async () => {
  useTestCredentials();
  server = new FakeS3Server();
  const s3 = { endpoint: await server.start(), region: 'eu-west-1', isPathStyle: undefined, ca: undefined };
  server.objects.set('bucket/a', Buffer.from('0123456789')).set('source/a', Buffer.of(2));
  store = openObjectStore({ url: 's3://bucket', timeoutMs: 30_000, s3 });
  source = openObjectStore({ url: 's3://source', timeoutMs: 30_000, s3 });
});
afterEach(() => server.stop());

describe.each([
  [301, 'PermanentRedirect'],
  [307, 'TemporaryRedirect'],
  [400, 'AuthorizationHeaderMalformed'],
])('a bucket in another region, which responds with %i %s', (status, code) => {
  beforeEach(() => {
    server.refuses = ({ url = '', headers }, response) => {
      const region = url.startsWith('/bucket') ? 'us-west-2' : 'eu-west-1';
      if (headers.authorization?.includes(`/${region}/`)) return false;
      sendError(response.setHeader('x-amz-bucket-region', region), status, code);
      return true;
    };
  });

  it.each(Object.entries(CALLS))('serves %s, after one request in the wrong region', async (_, call) => {
    expect([await outcomeOf(call()), await outcomeOf(call())]).toEqual(['ok', 'ok']);
    expect(signatures().map(({ region }) => region)).toEqual(['eu-west-1', 'us-west-2', 'us-west-2']);
  });

  it('serves concurrent first calls, beside a bucket in the configured region', async () => {
    const calls = [...Object.values(CALLS).map((call) => call()), source.get('a', 10, signal)];
    expect(new Set(await Promise.all(calls.map(outcomeOf)))).toEqual(new Set(['ok']));
  });

  it('fails a first upload as transient, because its body cannot be read again', async () => {
    expect(await outcomeOf(put())).toMatch(/^unavailable: .*the bucket is in the region us-west-2/);
    expect(await outcomeOf(put())).toBe('ok');
  });
});

it('repeats a request once, if every region names another one', async () => {
  server.refuses = (_, response) => {
    sendError(response.setHeader('x-amz-bucket-region', `region-${server.requests.length}`), 301, 'PermanentRedirect');
    return true;
  };
  expect(await outcomeOf(store.get('a', 10, signal))).toMatch(/^rejected: .*HTTP 301/);
  expect(server.requests).toHaveLength(2);
});

describe('the credentials file', () => {
  let directory: string;
  const save = (key: string): void =>
    writeFileSync(join(directory, 'credentials'), `[default]\naws_access_key_id=${key}\naws_secret_access_key=s\n`);

  function acceptOnly(key: string, status: number, code: string): void {
    server.refuses = ({ headers }, response) => {
      if (headers.authorization?.includes(`Credential=${key}/`)) return false;
      sendError(response, status, code);
      return true;
    };
  }

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'milena-aws-'));
    delete process.env['AWS_ACCESS_KEY_ID'];
    process.env['AWS_SHARED_CREDENTIALS_FILE'] = join(directory, 'credentials');
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  it.each([
    [400, 'ExpiredToken'],
    [400, 'TokenRefreshRequired'],
    [403, 'InvalidAccessKeyId'],
    [403, 'AccessDenied'],
  ])('is read again after %i %s', async (status, code) => {
    save('first');
    expect(await outcomeOf(put())).toBe('ok');
    save('second');
    acceptOnly('second', status, code);
    expect(await outcomeOf(store.get('a', 10, signal))).toBe('ok');
    save('third');
    acceptOnly('third', status, code);
    expect(await outcomeOf(put())).toMatch(/^unavailable: .*the credentials have changed/);
    expect(await outcomeOf(put())).toBe('ok');
    expect(signatures().map(({ key }) => key)).toEqual(['first', 'first', 'second', 'second', 'third']);
  });

  it('is read again if it is renewed only after the keys have expired', async () => {
    save('first');
    acceptOnly('second', 400, 'ExpiredToken');
    expect(await outcomeOf(store.get('a', 10, signal))).toMatch(/^denied: .*ExpiredToken/);
    save('second');
    expect(await outcomeOf(store.get('a', 10, signal))).toBe('ok');
  });

  it('is found if it is created after the first call', async () => {
    expect(await outcomeOf(put())).toMatch(/^denied: .*failed to get AWS credentials/);
    save('first');
    expect(await outcomeOf(put())).toBe('ok');
  });
});
