// Queries Jaeger over HTTP. Jaeger 2.21 removed the API of its UI, and before 2.19, API v3 could not search by tags.
import { spansOfJaegerTrace, tracesOfOtlp, type JaegerTrace, type OtlpTraces, type Span } from './jaeger-spans.ts';

const TRACES_MAX = '200';
const HOUR_MS = 3_600_000;

/** The queries that Jaeger's UI makes. A trace is its spans in start order. */
export interface JaegerApi {
  services(): Promise<string[]>;
  operations(service: string): Promise<string[]>;
  /** Returns an empty list for an unknown trace. */
  trace(id: string): Promise<Span[]>;
  /** Searches the last hour. An empty `operation` matches all. */
  search(query: { service: string; operation: string; tags: Record<string, string> }): Promise<Span[][]>;
}

/** Returns the JSON at a URL of Jaeger, or undefined for the status 404. */
export async function getJson<Body>(url: string, query: Record<string, string> = {}): Promise<Body | undefined> {
  const response = await fetch(`${url}?${new URLSearchParams(query)}`, { signal: AbortSignal.timeout(10_000) });
  const text = await response.text();
  if (response.status === 404) return undefined;
  if (!response.ok) throw new Error(`Jaeger responded to ${url} with ${response.status}: ${text}`);
  return JSON.parse(text);
}

/** Returns the API that the Jaeger at `url` serves, or undefined if it has none. Rejects if it does not respond. */
export async function findJaegerApi(url: string): Promise<JaegerApi | undefined> {
  if (await getJson(`${url}/api/services`)) return uiApi(`${url}/api`);
  return (await getJson(`${url}/api/v3/services`)) ? apiV3(`${url}/api/v3`) : undefined;
}

function uiApi(base: string): JaegerApi {
  const get = async <Item>(path: string, query?: Record<string, string>) =>
    (await getJson<{ data: Item[] | null }>(base + path, query))?.data ?? [];
  return {
    services: () => get('/services'),
    operations: (service) => get(`/services/${service}/operations`),
    trace: async (id) => (await get<JaegerTrace>(`/traces/${id}`)).flatMap(spansOfJaegerTrace),
    async search({ service, operation, tags }) {
      const query = { service, operation, tags: JSON.stringify(tags), lookback: '1h', limit: TRACES_MAX };
      return (await get<JaegerTrace>('/traces', query)).map(spansOfJaegerTrace);
    },
  };
}

function apiV3(base: string): JaegerApi {
  const traces = async (path: string, query?: Record<string, string>) =>
    tracesOfOtlp((await getJson<{ result: OtlpTraces }>(base + path, query))?.result ?? {});
  return {
    services: async () => (await getJson<{ services?: string[] }>(`${base}/services`))?.services ?? [],
    async operations(service) {
      const found = await getJson<{ operations?: { name: string }[] }>(`${base}/operations`, { service });
      return found?.operations?.map(({ name }) => name) ?? [];
    },
    trace: async (id) => (await traces(`/traces/${id}`)).flat(),
    search: ({ service, operation, tags }) =>
      traces('/traces', {
        'query.serviceName': service,
        'query.operationName': operation,
        'query.attributes': JSON.stringify(tags),
        'query.startTimeMin': new Date(Date.now() - HOUR_MS).toISOString(),
        'query.startTimeMax': new Date(Date.now() + HOUR_MS).toISOString(),
        'query.searchDepth': TRACES_MAX,
      }),
  };
}
