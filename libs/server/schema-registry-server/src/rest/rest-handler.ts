import { clipAttribute, incomingTrace, type Tracer } from '@milena/platform';
import { registryFailure, type RegistryResult } from '@milena/schemas';
import type { RegistryCaller } from '../operations/registry-operations';
import type { RestBackend } from './route';
import { ROUTES } from './routes';

/** The `Content-Type` of every response of the REST API. */
export const REST_CONTENT_TYPE = 'application/vnd.schemaregistry.v1+json';

/** The types that Confluent's registry accepts. A web page can send none of them to another origin without CORS. */
const REQUEST_TYPES = /^application\/(vnd\.schemaregistry(\.v1)?\+json|json|octet-stream)\s*(;|$)/i;

/** An HTTP request to the REST API. */
export interface RestRequest {
  readonly method: string;
  /** The path and the query, as in the request line. */
  readonly url: string;
  /** The headers by lower-case name. Only `content-type` and `traceparent` are read. */
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** Empty if the request has no body. */
  readonly body: string;
}

/** An HTTP response of the REST API, whose type is `REST_CONTENT_TYPE`. An error is `{error_code, message}`. */
export interface RestResponse {
  readonly status: number;
  readonly body: string;
}

/** Serves one request of Confluent's REST API. Never rejects because of the input. */
export type RestHandler = (request: RestRequest, caller: RegistryCaller) => Promise<RestResponse>;

const PATTERNS = Object.entries(ROUTES).map(([name, serve]) => {
  const [method = '', path = ''] = name.split(' ');
  return { name, method, path, segments: segmentsOf(path), serve };
});

function segmentsOf(path: string): string[] {
  return path.split('/').filter((segment) => segment !== '');
}

export function createRestHandler(backend: RestBackend, tracer: Tracer): RestHandler {
  return async (request, { principal, remoteAddress }) => {
    const routed = route(request);
    if (!routed.ok) return toResponse(routed);
    const { pattern, parameters, query } = routed.value;
    const parent = tracer.isOn ? incomingTrace(request.headers['traceparent']) : undefined;
    const span =
      parent !== undefined || tracer.admits(pattern.name)
        ? tracer.startSpan(pattern.name, {
            kind: 'server',
            parent,
            attributes: {
              'http.request.method': pattern.method,
              'http.route': pattern.path,
              'url.path': clipAttribute(request.url.replace(/\?.*/s, '')),
            },
          })
        : undefined;
    const caller = { principal, remoteAddress, trace: span?.context };
    const result = await pattern.serve(backend, { parameters, query, body: request.body, caller });
    const response = toResponse(result);
    span?.setAttribute('http.response.status_code', response.status);
    // OpenTelemetry's HTTP conventions do not count a client's error as a failure of the server.
    span?.end(response.status >= 500 ? String(response.status) : undefined);
    return response;
  };
}

function route({ method, url, headers, body }: RestRequest) {
  const queryAt = url.includes('?') ? url.indexOf('?') : url.length;
  let segments: string[];
  try {
    segments = segmentsOf(url.slice(0, queryAt)).map(decodeURIComponent);
  } catch {
    return registryFailure('MALFORMED_REQUEST', 'The path has an invalid percent-encoding.');
  }
  const matching = PATTERNS.filter(
    (each) =>
      each.segments.length === segments.length &&
      each.segments.every((segment, index) => segment === segments[index] || segment.startsWith('{')),
  );
  const pattern = matching.find((each) => each.method === (method === 'HEAD' ? 'GET' : method));
  if (pattern === undefined)
    return matching.length > 0
      ? registryFailure('METHOD_NOT_ALLOWED', 'HTTP 405 Method Not Allowed')
      : registryFailure('UNKNOWN_PATH', `HTTP 404 Not Found${unsupportedFeature(segments)}`);
  const type = headers['content-type'];
  if (body !== '' && type !== undefined && !REQUEST_TYPES.test(String(type)))
    return registryFailure('UNSUPPORTED_MEDIA_TYPE', `HTTP 415 Unsupported Media Type: send ${REST_CONTENT_TYPE}`);
  const parameters = segments.filter((_segment, index) => pattern.segments[index]?.startsWith('{'));
  return { ok: true, value: { pattern, parameters, query: new URLSearchParams(url.slice(queryAt)) } } as const;
}

/** Serializers take a 404 for `/associations` as the signal to name subjects after their topics. */
function unsupportedFeature([first, second, third]: readonly string[]): string {
  const features = ['associations', 'contexts', 'exporters', 'dek-registry'];
  const feature = [first, second, third].find((segment) => segment !== undefined && features.includes(segment));
  return feature === undefined ? '' : `: Milena's schema registry does not support ${feature}`;
}

function toResponse(result: RegistryResult<string>): RestResponse {
  if (result.ok) return { status: 200, body: result.value };
  const { errorCode, message } = result.error;
  return { status: Number(String(errorCode).slice(0, 3)), body: JSON.stringify({ error_code: errorCode, message }) };
}
