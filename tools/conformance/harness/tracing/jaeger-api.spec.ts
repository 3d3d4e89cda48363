import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { findJaegerApi } from './jaeger-api.ts';

const TRACE_ID = '0af7651916cd43dd8448eb211c80319c';
const SEARCH = { service: 'controller-101', operation: 'controller election', tags: { outcome: 'elected' } };
const SPAN = {
  id: '00f067aa0ba902b7',
  parent: 'b7ad6b7169203331',
  traceId: TRACE_ID,
  service: 'controller-101',
  role: 'controller',
  instance: '101',
  operation: 'controller election',
  startMs: 1_800_000_000_000.5,
  durationMs: 2,
  tags: { outcome: 'elected', epoch: 3, 'span.kind': 'server', error: true },
  events: [{ event: 'voted' }],
};

const keyValues = (fields: object) => Object.entries(fields).map(([key, value]) => ({ key, value }));
const V1_TRACE = {
  traceID: TRACE_ID,
  processes: { p1: { serviceName: SPAN.service, tags: keyValues({ 'service.instance.id': '101' }) } },
  spans: [
    {
      traceID: TRACE_ID,
      spanID: SPAN.id,
      references: [{ refType: 'CHILD_OF', spanID: SPAN.parent }],
      operationName: SPAN.operation,
      processID: 'p1',
      startTime: 1_800_000_000_000_500,
      duration: 2_000,
      tags: keyValues(SPAN.tags),
      logs: [{ fields: keyValues({ event: 'voted' }) }],
    },
  ],
};
const otlpSpan = (traceId: string) => ({
  traceId,
  spanId: SPAN.id,
  parentSpanId: SPAN.parent,
  name: SPAN.operation,
  kind: 2,
  status: { code: 2 },
  startTimeUnixNano: '1800000000000500000',
  endTimeUnixNano: '1800000000002500000',
  events: [{ name: 'voted' }],
  attributes: keyValues({ outcome: { stringValue: 'elected' }, epoch: { intValue: '3' } }),
});
const resource = {
  attributes: keyValues({
    'service.name': { stringValue: SPAN.service },
    'service.instance.id': { stringValue: '101' },
  }),
};
const otlpTraces = (...ids: string[]) => ({
  result: { resourceSpans: [{ resource, scopeSpans: [{ spans: ids.map(otlpSpan) }] }] },
});

/** The body of each route; undefined for 404. */
type Routes = (path: string, query: URLSearchParams) => object | undefined;

const before221: Routes = (path, query) =>
  ({
    '/api/services': { data: [SPAN.service] },
    [`/api/services/${SPAN.service}/operations`]: { data: [SPAN.operation] },
    [`/api/traces/${TRACE_ID}`]: { data: [V1_TRACE] },
    '/api/traces': { data: query.get('tags') === JSON.stringify(SEARCH.tags) ? [V1_TRACE, V1_TRACE] : null },
  })[path];

/** As apiv3/http_gateway.go of Jaeger: a search needs a time range, merges its traces, and is 404 without any. */
const since221: Routes = (path, query) => {
  const matches =
    query.get('query.serviceName') === SEARCH.service &&
    query.get('query.operationName') === SEARCH.operation &&
    query.get('query.attributes') === JSON.stringify(SEARCH.tags) &&
    Date.parse(query.get('query.startTimeMin') ?? '') < Date.parse(query.get('query.startTimeMax') ?? '');
  return {
    '/api/v3/services': { services: [SPAN.service] },
    '/api/v3/operations': query.get('service') === SPAN.service ? { operations: [{ name: SPAN.operation }] } : {},
    [`/api/v3/traces/${TRACE_ID}`]: otlpTraces(TRACE_ID),
    '/api/v3/traces': matches ? otlpTraces(TRACE_ID, 'f'.repeat(32)) : undefined,
  }[path];
};

let server: Server;
afterEach(() => server.close().closeAllConnections());

async function startJaeger(routes: Routes) {
  server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://host');
    const body = routes(pathname, searchParams);
    response.writeHead(body === undefined ? 404 : 200).end(JSON.stringify(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return findJaegerApi(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
}

it.each([
  ['before 2.21', before221],
  ['2.21 and later', since221],
])('finds the same spans in Jaeger %s', async (_, routes) => {
  const api = (await startJaeger(routes))!;
  expect(await api.services()).toEqual([SPAN.service]);
  expect(await api.operations(SPAN.service)).toEqual([SPAN.operation]);
  expect(await api.trace(TRACE_ID)).toEqual([SPAN]);
  expect(await api.trace('1')).toEqual([]);
  expect(await api.search(SEARCH)).toEqual([[SPAN], [expect.anything()]]);
  expect(await api.search({ ...SEARCH, tags: { outcome: 'lost' } })).toEqual([]);
});

it('does not take a server without either API for a Jaeger without traces', async () => {
  expect(await startJaeger(() => undefined)).toBeUndefined();
});
