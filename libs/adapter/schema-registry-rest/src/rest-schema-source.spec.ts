import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { SchemaLocator } from '@milena/platform';
import { createRestSchemaSource, type RestRegistry } from './rest-schema-source';

let server: Server | undefined;
afterEach(() => server?.close().closeAllConnections());

async function lookUp(
  locator: SchemaLocator,
  listener: RequestListener,
  options: Partial<RestRegistry> = {},
  mayRead?: (subject: string) => boolean,
) {
  server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://alice:secret@127.0.0.1:${(server.address() as AddressInfo).port}/api/`;
  const source = createRestSchemaSource({ url, timeoutMs: 60_000, ...options });
  if (!source.ok) throw new Error(source.error.message);
  return source.value(locator, mayRead);
}

it('resolves references once each, after their own references', async () => {
  const reference = (name: string) => ({ name, subject: `x/${name}`, version: 2 });
  const responses: Record<string, object> = {
    '/api/subjects/../versions/latest': { id: 7, schema: 'main', references: [reference('a'), reference('b')] },
    '/api/subjects/x%2Fa/versions/2?deleted=true': { id: 1, schema: 'A', references: [reference('b')] },
    '/api/subjects/x%2Fb/versions/2?deleted=true': { id: 2, schema: 'B', references: [reference('a')] },
  };
  const found = await lookUp({ subject: '..', version: 'latest' }, ({ url = '' }, response) =>
    response.end(JSON.stringify(responses[url])),
  );
  const imports = [
    { name: 'b', text: 'B' },
    { name: 'a', text: 'A' },
  ];
  expect(found).toEqual({ ok: true, value: { id: 7, type: 'AVRO', text: 'main', imports } });
});

it.each([
  [{}, `Basic ${btoa('alice:secret')}`],
  [{ basicUserInfo: 'bob:p:w' }, `Basic ${btoa('bob:p:w')}`],
  [{ bearerToken: 'token' }, 'Bearer token'],
])('authenticates with %j', async (options, expected) => {
  const echo: RequestListener = ({ headers }, response) =>
    response.end(JSON.stringify({ schema: headers.authorization }));
  expect(await lookUp({ id: 1 }, echo, options)).toMatchObject({ value: { id: 1, text: expected } });
});

it.each([
  [404, '', 'RESOURCE_NOT_FOUND'],
  [403, '', 'CLUSTER_AUTHORIZATION_FAILED'],
  [401, 'secret is wrong', 'SASL_AUTHENTICATION_FAILED'],
  [302, '', 'NETWORK_EXCEPTION'],
  [200, 'null', 'NETWORK_EXCEPTION'],
  [200, '{"schema":"","references":[null]}', 'NETWORK_EXCEPTION'],
])('reports status %i with %j as %s, without credentials', async (status, body, code) => {
  const found = await lookUp({ id: 1 }, (_request, response) =>
    response.writeHead(status, { location: '/' }).end(body),
  );
  expect(found).toMatchObject({ error: { code } });
  expect(JSON.stringify(found)).not.toContain('secret');
});

it('gives up on a response that stalls', async () => {
  const found = await lookUp({ id: 1 }, (_request, response) => response.write('{'), { timeoutMs: 50 });
  expect(found).toMatchObject({ error: { code: 'REQUEST_TIMED_OUT' } });
});

it('gives up on a response that is too large, before it ends', async () => {
  const found = await lookUp({ id: 1 }, (_request, response) => response.write(Buffer.alloc(9 * 1024 * 1024)));
  expect(found).toMatchObject({ error: { message: 'schema id 1 exceeds 8388608 bytes' } });
});

it.each(['localhost:8081', 'file:///etc/passwd', 'http://a,b'])('rejects the URL %s', (url) => {
  expect(createRestSchemaSource({ url, timeoutMs: 1 })).toMatchObject({ error: { code: 'INVALID_CONFIG' } });
});

it.each([
  [{ id: 1 }, true],
  [{ id: 2 }, false],
  [{ id: 3 }, false],
  [{ subject: 'orders', version: 1 }, true],
  [{ subject: 'salaries', version: 1 }, false],
])('for a caller who may read only the subject orders, finds %j: %s', async (locator, isFound) => {
  const versions: Record<string, unknown> = {
    '/api/schemas/ids/1/versions?deleted=true': [{ subject: 'salaries' }, { subject: 'orders' }],
    '/api/schemas/ids/2/versions?deleted=true': [{ subject: 'salaries' }],
  };
  const registry: RequestListener = ({ url = '' }, response) =>
    response.end(JSON.stringify(versions[url] ?? { id: 1, schema: 'text' }));
  expect((await lookUp(locator, registry, {}, (subject) => subject === 'orders')).ok).toBe(isFound);
});

it('names the target of a redirect, without its query', async () => {
  const location = 'https://other.test/schemas/ids/1?token=secret';
  expect(await lookUp({ id: 1 }, (_, response) => response.writeHead(301, { location }).end())).toMatchObject({
    error: { code: 'NETWORK_EXCEPTION', message: expect.stringContaining('to https://other.test/schemas/ids/1;') },
  });
});
