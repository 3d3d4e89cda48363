import type { IncomingMessage, ServerResponse } from 'node:http';
import {
  type Code,
  ConnectError,
  createConnectRouter,
  createContextKey,
  createContextValues,
  type HandlerContext,
} from '@connectrpc/connect';
import { universalRequestFromNodeRequest, universalResponseToNodeResponse } from '@connectrpc/connect-node';
import type { UniversalHandler, UniversalServerResponse } from '@connectrpc/connect/protocol';
import { codeToHttpStatus, errorToJsonBytes } from '@connectrpc/connect/protocol-connect';
import { REQUEST_BYTES_MAX, type GatewayServer } from '@milena/gateway-server';
import { errorInfo, type Failure } from '@milena/model';
import { incomingTrace, statusOf, type CallContext, type Logger, type Platform } from '@milena/platform';
import {
  createCallInstruments,
  failureDetails,
  grpcStatusCode,
  methodPath,
  rethrowOutside,
  type AuthenticateCaller,
  type ObserveCall,
} from '@milena/rpc';
import { withErrorDetails } from './connect-error-details';
import { adminCaller } from './identify-callers';

type Method = GatewayServer['methods'][number];

/** Maximum timeout that a caller may request. */
const TIMEOUT_MS_MAX = 60_000;
/** Maximum number of concurrent calls. Together with the body size limit, this bounds memory use. */
const CALLS_MAX = 128;
const MESSAGE_CHARACTERS_MAX = 1024;
const CALLER = createContextKey<CallContext>({ peer: 'unknown' });

/**
 * Handles an HTTP request of the Connect protocol. Any other request gets a plain-text error. `onAuthenticated` may
 * close the socket.
 */
export type ConnectHandler = (
  request: IncomingMessage,
  response: ServerResponse,
  caller: CallContext,
  onAuthenticated: () => void,
) => Promise<void>;

/**
 * Serves the admin API over the Connect protocol: POST of JSON or protobuf to `/package.Service/Method`, or GET for
 * methods without side effects. gRPC uses a separate port. Routing is done here because connect-node's adapter throws
 * an uncaught exception on a request without a valid Host header.
 */
export function createAdminConnect(
  methods: readonly Method[],
  identify: AuthenticateCaller,
  { tracer, meter, logger }: Pick<Platform, 'tracer' | 'meter' | 'logger'>,
): ConnectHandler {
  const observe = createCallInstruments({ side: 'server', system: 'connectrpc', tracer, meter, startsTraces: true });
  const router = createConnectRouter({
    grpc: false,
    grpcWeb: false,
    // Reject compressed bodies: they could be decompression bombs.
    acceptCompression: [],
    readMaxBytes: REQUEST_BYTES_MAX,
    maxTimeoutMs: TIMEOUT_MS_MAX,
    // A misspelled field must fail instead of changing the request's meaning. Responses include default values, so
    // their shape is constant.
    jsonOptions: { ignoreUnknownFields: false, alwaysEmitImplicit: true },
  });
  for (const each of methods) {
    router.rpc(each.method, (request, context: HandlerContext) => handleCall(each, request, context, observe));
  }
  const routes = new Map(router.handlers.map((handler) => [handler.requestPath, handler]));
  let callsInFlight = 0;
  return async (request, response, caller, onAuthenticated) => {
    const [path = ''] = (request.url ?? '').split('?', 1);
    const route = routes.get(path);
    if (route === undefined) return sendTextError(response, 404, pathsText(methods));
    // Authenticate before reading the body, so that unauthenticated clients do not count against `CALLS_MAX`.
    const principal = await identify(caller);
    if (!principal.ok) {
      observe({ method: path, parent: undefined, traced: true, attributes: {} }).end(statusOf(principal.error));
      return sendFailure(response, principal.error);
    }
    onAuthenticated();
    if (request.socket.destroyed) return;
    if (callsInFlight === CALLS_MAX) {
      response.setHeader('retry-after', '1');
      return sendTextError(response, 503, 'too many concurrent calls\n');
    }
    callsInFlight += 1;
    response.once('close', () => (callsInFlight -= 1));
    await serve(route, request, response, { caller: { ...caller, principal: principal.value }, logger });
  };
}

async function handleCall(
  { method, handle: response }: Method,
  request: Parameters<Method['handle']>[0],
  context: HandlerContext,
  observe: ObserveCall,
) {
  const parent = incomingTrace(context.requestHeader.get('traceparent'));
  const observed = observe({ method: methodPath(method), parent, traced: true, attributes: {} });
  const { trace } = observed;
  const call = { ...context.values.get(CALLER), ...(trace === undefined ? {} : { trace }) };
  const answering = response(request, adminCaller(call)).catch((error: unknown) => {
    rethrowOutside(error);
    throw error;
  });
  const outcome = await Promise.race([answering, endOf(context.signal)]);
  if (outcome === undefined) {
    observed.end({ reason: 'timeout', message: 'the call timed out or was cancelled' });
    throw ConnectError.from(context.signal.reason);
  }
  if (outcome.ok) {
    observed.end(undefined);
    return outcome.value;
  }
  observed.end(statusOf(outcome.error));
  throw connectError(outcome.error);
}

function sendFailure(response: ServerResponse, failed: Failure): void {
  const error = connectError(failed);
  response.statusCode = codeToHttpStatus(error.code);
  response.setHeader('content-type', 'application/json').end(errorToJsonBytes(error, undefined));
}

/** Resolves when the call times out or the client disconnects. The operation itself continues until its own timeout. */
function endOf(signal: AbortSignal): Promise<undefined> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve(undefined);
    else signal.addEventListener('abort', () => resolve(undefined), { once: true });
  });
}

/** Converts a `Failure` to a Connect error with the equivalent gRPC status code and the same details. */
function connectError(failed: Failure): ConnectError {
  // Connect uses the same numeric codes as gRPC.
  const code = grpcStatusCode(errorInfo(failed.code).grpcStatus) as number as Code;
  const message = failed.message.slice(0, MESSAGE_CHARACTERS_MAX);
  return new ConnectError(message, code, undefined, [...failureDetails(failed)]);
}

async function serve(
  route: UniversalHandler,
  request: IncomingMessage,
  response: ServerResponse,
  { caller, logger }: { readonly caller: CallContext; readonly logger: Logger },
): Promise<void> {
  if (!route.allowedMethods.includes(request.method ?? '')) {
    response.setHeader('allow', route.allowedMethods.join(', '));
    return sendTextError(response, 405, `method not allowed: use ${route.allowedMethods.join(' or ')}\n`);
  }
  try {
    const outcome = await route(
      universalRequestFromNodeRequest(request, response, undefined, createContextValues().set(CALLER, caller)),
    );
    if (outcome.status === 415) return sendTextError(response, 415, 'the content-type must be application/json\n');
    await universalResponseToNodeResponse(await withDetails(outcome), response);
  } catch (error) {
    // The client disconnected or sent an invalid Host header. Neither affects other clients.
    logger.debug('failed to serve HTTP request', { error: error instanceof Error ? error.message : String(error) });
    sendTextError(response, 400, 'failed to read the request\n');
  }
}

async function withDetails(outcome: UniversalServerResponse): Promise<UniversalServerResponse> {
  const { status, body, header } = outcome;
  if (status === 200 || body === undefined) return outcome;
  const chunks: Uint8Array[] = [];
  for await (const chunk of body) chunks.push(chunk);
  const detailed = withErrorDetails(Buffer.concat(chunks));
  header?.set('content-length', String(detailed.byteLength));
  return { ...outcome, body: only(detailed) };
}

async function* only(chunk: Uint8Array): AsyncGenerator<Uint8Array> {
  yield await Promise.resolve(chunk);
}

/** Sends a plain-text error response and closes the connection without reading the rest of the request. */
function sendTextError(response: ServerResponse, status: number, text: string): void {
  if (response.headersSent || response.destroyed) return;
  const headers = {
    'content-type': 'text/plain; charset=utf-8',
    'content-length': Buffer.byteLength(text),
    connection: 'close',
  };
  response.writeHead(status, headers).end(text);
}

function pathsText(methods: readonly Method[]): string {
  const paths = methods.map(({ method }) => `POST ${methodPath(method)}`);
  return ['Milena admin API. JSON in, JSON out:', ...paths, ''].join('\n');
}
