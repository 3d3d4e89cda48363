import { createServer, type Server as NetServer, type Socket } from 'node:net';
import {
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  type ServerOptions,
  type ServerReadableStream,
  type ServerUnaryCall,
  type sendUnaryData,
} from '@grpc/grpc-js';
import {
  ConnectionAdmission,
  DEFAULT_ADMISSION_LIMITS,
  listenOn,
  type AdmittedConnection,
  type SharedPort,
} from '@milena/connection-admission';
import { endpointText, invariant, type Endpoint } from '@milena/model';
import {
  incomingTrace,
  noMeter,
  noTracer,
  silentLogger,
  type CallContext,
  type Logger,
  type Meter,
  type ServiceHost,
  type StreamAcceptor,
  type TraceContext,
  type Tracer,
  type UnaryHandler,
} from '@milena/platform';
import { Health } from '@milena/proto/health/v1/health';
import type { TlsConnection } from '@milena/tls';
import { createCallInstruments, type ObservedCall, type ObserveCall } from './call-instruments';
import { failureStatus } from './failure-status';
import { acceptFramedStream } from './framed/accept-framed-stream';
import { guardStreams, type CheckHeaders } from './guard-streams';
import type { HealthService } from './health-service';
import { handleAuthenticatedCall, type AuthenticateCaller } from './authenticated-call';
import { CALL_ID_KEY, incomingCallId } from './incoming-call-id';
import { incomingMetadataOffset, METADATA_OFFSET_KEY } from './incoming-metadata-offset';
import { deserializeBytes, serializeBytes } from './pass-through';
import { PeerConnections, type PeerConnection } from './peer-connections';
import { createReflection, REFLECTION_METHODS } from './reflection/reflection-service';
import { serveResponseStream, type ResponseStreamHandler } from './response-stream';
import { acceptServerStream } from './server-stream';
import { runUnaryHandler, respondWith } from './server-unary';
import { detectProtocol, type DetectedConnection, type ServerTlsMode } from './detect-protocol';

/** Settings of a server. Times are milliseconds, sizes bytes. */
export interface GrpcServerOptions extends ServerTlsMode {
  /** Address to listen on; empty for all interfaces. */
  readonly host: string;
  /** Port to listen on; 0 selects a free port. */
  readonly port: number;
  /**
   * Authorizes each call of a registered method. Without it, all calls are allowed. Health and reflection are exempt.
   */
  readonly admits: ((method: string, caller: CallContext) => boolean) | undefined;
  /** Decides whether a TLS connection may make calls at all, for a handshake that also accepts clients of a shared protocol. */
  readonly admitsConnection: ((secured: TlsConnection) => boolean) | undefined;
  /**
   * Authenticates a unary or server-streaming call before its message is read. The handler receives the principal.
   */
  readonly identify: AuthenticateCaller | undefined;
  /** Checks the HTTP/2 headers of every call before any other processing, including health and reflection calls. */
  readonly checkHeaders: CheckHeaders | undefined;
  /** The health service to serve alongside the registered methods. */
  readonly health: HealthService | undefined;
  readonly logger: Logger | undefined;
  readonly tracer: Tracer | undefined;
  readonly meter: Meter | undefined;
  /**
   * Whether a call without a trace context starts a new trace. True for the admin API; false where heartbeats would
   * dominate.
   */
  readonly startsTraces?: boolean;
  /** The one streaming method that is also served as a framed stream (decision 55). Default: none. */
  readonly framedMethod?: string;
  /** Keep-alive ping interval. Default: 5 s. */
  readonly keepAliveMs?: number;
  /** The connection is closed if a keep-alive ping gets no response within this time. Default: 5 s. */
  readonly keepAliveTimeoutMs?: number;
  /** Maximum size of a message from a client. Default: 4 MiB. */
  readonly maxReceiveBytes?: number;
  /** A stream is cancelled when its unsent bytes exceed this limit. Default: 64 MiB. */
  readonly maxQueuedBytes?: number;
  /** Maximum number of concurrent calls per connection. Default: 128. */
  readonly maxConcurrentCalls?: number;
  /** Enforces the connection limits. Without it, the default limits apply. A shared port provides its own. */
  readonly admission?: ConnectionAdmission;
}

/**
 * A gRPC server with which other code registers methods. It offers reflection (v1 and v1alpha) for all its services.
 */
export interface GrpcServer extends ServiceHost {
  /** Registers a server-streaming method. The server must have `identify`. */
  responseStream(method: string, handler: ResponseStreamHandler): void;
  /** Serves a second protocol on the same port. Call it before `start`. */
  share(protocol: SharedPort): void;
  /** Starts listening and resolves to the bound endpoint. Rejects with the system error, e.g. EADDRINUSE. */
  start(): Promise<Endpoint>;
  /**
   * Stops accepting, waits up to `graceMs` for in-flight calls, then closes all connections. The server can be
   * restarted.
   */
  stop(graceMs?: number): Promise<void>;
}

const MIB = 1024 * 1024;
/**
 * Send queue limit of a reflection stream. Tools send one request at a time. Small requests have large responses, which
 * a client must not be able to accumulate on 128 streams.
 */
const REFLECTION_QUEUED_BYTES_MAX = 256 * 1024;

function grpcOptions(options: GrpcServerOptions): ServerOptions {
  return {
    'grpc.keepalive_time_ms': options.keepAliveMs ?? 5000,
    'grpc.keepalive_timeout_ms': options.keepAliveTimeoutMs ?? 5000,
    'grpc.max_receive_message_length': options.maxReceiveBytes ?? 4 * MIB,
    'grpc.max_send_message_length': -1,
    'grpc.max_concurrent_streams': options.maxConcurrentCalls ?? 128,
    'grpc.enable_channelz': 0,
  };
}

/** A registered bidirectional streaming method. */
interface ServedStream {
  readonly method: string;
  readonly accept: StreamAcceptor;
  /** A stream is cancelled when its unsent bytes exceed this limit. */
  readonly maxQueuedBytes: number;
}

/** A registered unary method behind its authorization check. */
type ServedUnary = (request: Uint8Array, caller: CallContext, connection: PeerConnection) => ReturnType<UnaryHandler>;

/** A unary call as grpc-js passes it to a handler: with its message, or as a stream from which the message is read. */
type UnaryCall = ServerUnaryCall<Uint8Array, Uint8Array> | ServerReadableStream<Uint8Array, Uint8Array>;

/** The resources of a server between `start` and `stop`. */
interface Listening {
  readonly grpc: Server;
  readonly sockets: NetServer;
  readonly connections: PeerConnections;
  readonly admission: ConnectionAdmission;
}

class RegisteringServer implements GrpcServer {
  readonly #unary = new Map<string, ServedUnary>();
  readonly #streams = new Map<string, StreamAcceptor>();
  readonly #responseStreams = new Map<string, ResponseStreamHandler>();
  readonly #observe: ObserveCall;
  readonly #logger: Logger;
  #listening: Listening | undefined;
  #shared: SharedPort | undefined;

  constructor(readonly options: GrpcServerOptions) {
    const { tracer = noTracer, meter = noMeter, logger = silentLogger, startsTraces = false } = options;
    this.#observe = createCallInstruments({ side: 'server', tracer, meter, startsTraces });
    this.#logger = logger;
  }

  unary(method: string, handler: UnaryHandler): void {
    this.#checkNew(method);
    this.#unary.set(method, (request, caller, connection) =>
      this.#admits(method, caller) && connection.authenticate()
        ? handler(request, caller)
        : Promise.resolve({ ok: false, error: notAdmitted(method) }),
    );
  }

  stream(method: string, accept: StreamAcceptor): void {
    this.#checkNew(method);
    this.#streams.set(method, accept);
  }

  responseStream(method: string, handler: ResponseStreamHandler): void {
    this.#checkNew(method);
    this.#responseStreams.set(method, handler);
  }

  share(protocol: SharedPort): void {
    invariant(this.#listening === undefined, 'a port is shared before the server starts');
    this.#shared = protocol;
  }

  async start(): Promise<Endpoint> {
    invariant(this.#listening === undefined, 'the server is not already listening');
    const grpc = new Server(grpcOptions(this.options));
    guardStreams(grpc, this.options.checkHeaders);
    const connections = new PeerConnections();
    for (const [method, handler] of this.#unary) this.#registerUnary(grpc, connections, method, handler);
    for (const [method, handler] of this.#responseStreams) this.#registerResponses(grpc, connections, method, handler);
    const { maxQueuedBytes = 64 * MIB } = this.options;
    for (const [method, accept] of this.#streams) {
      this.#registerStream(grpc, connections, { method, accept, maxQueuedBytes });
    }
    this.options.health?.register(grpc);
    const reflection = createReflection(this.#serviceNames());
    for (const method of REFLECTION_METHODS) {
      const served = { method, accept: reflection, maxQueuedBytes: REFLECTION_QUEUED_BYTES_MAX };
      this.#registerStream(grpc, connections, served);
    }
    const injector = grpc.createConnectionInjector(ServerCredentials.createInsecure());
    const admission = this.#shared?.admission ?? this.options.admission ?? this.#defaultAdmission();
    const kind = this.#shared === undefined ? 'client' : 'service';
    const serve = (accepted: Socket, admitted: AdmittedConnection): void =>
      this.#accept(accepted, admitted, connections, ({ socket, secured, protocol }) => {
        const tls = secured && { principal: secured.principal, uris: secured.uris };
        const connection = connections.identify(socket, tls, () => admitted.authenticate(kind));
        if (connection === undefined) return;
        if (protocol === 'framed') this.#serveFramed(socket, connection, maxQueuedBytes);
        else injector.injectConnection(socket.setTimeout(0));
      });
    // The first byte decides whether there is a TLS handshake, so `detectProtocol` does it.
    const sockets = createServer((accepted) =>
      admission.admit(accepted, undefined, (admitted) => serve(accepted, admitted)),
    );
    this.#listening = { grpc, sockets, connections, admission };
    try {
      return await this.#listen(sockets);
    } catch (error) {
      this.#listening = undefined;
      grpc.forceShutdown();
      throw error;
    }
  }

  async stop(graceMs = 0): Promise<void> {
    const listening = this.#listening;
    if (listening === undefined) return;
    this.#listening = undefined;
    const { grpc, sockets, connections, admission } = listening;
    admission.closePending();
    const closed = new Promise<void>((resolve) => sockets.close(() => resolve()));
    if (graceMs > 0) {
      // Closes each connection after its last call. grpc-js invokes the callback too early, so wait for the sockets
      // instead.
      grpc.tryShutdown(() => {});
      await settledWithin(closed, graceMs);
    }
    grpc.forceShutdown();
    connections.destroyAll();
    await closed;
  }

  #defaultAdmission(): ConnectionAdmission {
    const { meter = noMeter } = this.options;
    return new ConnectionAdmission({
      listener: 'GRPC',
      limits: DEFAULT_ADMISSION_LIMITS,
      logger: this.#logger,
      meter,
      ipThrottleMs: () => 0,
    });
  }

  /** Passes a new connection to `serveCalls` or to the shared protocol, or closes it. */
  #accept(
    accepted: Socket,
    admitted: AdmittedConnection,
    connections: PeerConnections,
    serveCalls: (sorted: DetectedConnection) => void,
  ): void {
    const { admitsConnection } = this.options;
    const shared = this.#shared;
    this.#watch(accepted, connections);
    detectProtocol(accepted, { ...this.options, isOtherPlaintext: shared?.hasTls === false }, (sorted) => {
      const { socket, secured, protocol } = sorted;
      if (shared !== undefined && protocol === 'other') {
        if (shared.hasTls !== (secured !== undefined)) return void socket.destroy();
        connections.remove(accepted);
        // The stream is still inside its read callback, and the other protocol may move the socket's handle.
        return process.nextTick(() => shared.accept(socket.setTimeout(0), secured, admitted));
      }
      if (secured !== undefined && admitsConnection?.(secured) === false) return void socket.destroy();
      serveCalls(sorted);
    });
  }

  #admits(method: string, caller: CallContext): boolean {
    return this.options.admits?.(method, caller) ?? true;
  }

  /** A stream carries no credentials for `identify`, so it authenticates its connection only on a server without it. */
  #admitsStream(method: string, connection: PeerConnection): boolean {
    return (
      this.#admits(method, connection.context) && (this.options.identify !== undefined || connection.authenticate())
    );
  }

  #serveFramed(socket: Socket, connection: PeerConnection, maxQueuedBytes: number): void {
    const { context } = connection;
    acceptFramedStream(socket, {
      maxQueuedBytes,
      maxReceiveBytes: this.options.maxReceiveBytes ?? 4 * MIB,
      accept: (method, stream) => {
        if (method !== this.options.framedMethod || !this.#admitsStream(method, connection)) return undefined;
        return this.#streams.get(method)?.(stream, context);
      },
    });
  }

  #serviceNames(): readonly string[] {
    const names = new Set(this.#paths().map((path) => path.split('/')[1] ?? ''));
    if (this.options.health !== undefined) names.add(Health.typeName);
    return [...names];
  }

  #paths(): readonly string[] {
    return [...this.#unary.keys(), ...this.#streams.keys(), ...this.#responseStreams.keys()];
  }

  #checkNew(method: string): void {
    invariant(!this.#paths().includes(method), 'a method is registered only once', { method });
    invariant(this.#listening === undefined, 'methods are registered before the server starts', { method });
  }

  async #listen(sockets: NetServer): Promise<Endpoint> {
    const endpoint = await listenOn(sockets, this.options);
    sockets.on('error', (error) =>
      this.#logger.error('failed to accept a connection; still listening', { error: error.message }),
    );
    return endpoint;
  }

  #watch(socket: Socket, connections: PeerConnections): void {
    // Garbage or a reset from a peer must close that peer's connection and affect nothing else.
    socket.on('error', (error) => this.#logger.debug('gRPC connection failed', { error: error.message }));
    socket.setNoDelay(true);
    connections.add(socket);
  }

  #registerUnary(grpc: Server, connections: PeerConnections, method: string, handler: ServedUnary): void {
    const { identify } = this.options;
    const response = (call: UnaryCall, respond: sendUnaryData<Uint8Array>): void => {
      const { context, connection, observed } = this.#beginCall(method, call, connections);
      const carryOut = () => {
        if ('request' in call) return handler(call.request, context, connection);
        invariant(
          identify !== undefined,
          'a unary call is served as a stream only if the server authenticates callers',
        );
        return handleAuthenticatedCall(
          identify,
          (request, caller) => handler(request, caller, connection),
          call,
          context,
        );
      };
      void runUnaryHandler(carryOut, observed).then((outcome) => respondWith(outcome, respond));
    };
    // A client stream is identical on the wire, but grpc-js does not read its message until the handler requests it.
    grpc.register(
      method,
      response,
      serializeBytes,
      deserializeBytes,
      identify === undefined ? 'unary' : 'clientStream',
    );
  }

  #registerResponses(grpc: Server, connections: PeerConnections, method: string, handler: ResponseStreamHandler): void {
    const { identify } = this.options;
    invariant(identify !== undefined, 'a server with server-streaming methods authenticates its callers', { method });
    const response = (call: ServerDuplexStream<Uint8Array, Uint8Array>): void => {
      const begun = this.#beginCall(method, call, connections);
      const admitted: ResponseStreamHandler = (request, caller, responses) =>
        this.#admits(method, caller) && begun.connection.authenticate()
          ? handler(request, caller, responses)
          : Promise.resolve({ ok: false, error: notAdmitted(method) });
      void serveResponseStream(call, admitted, { ...begun, identify });
    };
    // A bidirectional stream is identical on the wire, and lets `identify` run before the request is read.
    grpc.register(method, response, serializeBytes, deserializeBytes, 'bidi');
  }

  /** Reads the headers of a call that has one request, and starts to measure and trace it. */
  #beginCall(method: string, call: Pick<UnaryCall, 'metadata' | 'getPeer'>, connections: PeerConnections) {
    const [traceparent] = call.metadata.get('traceparent');
    const parent = incomingTrace(traceparent);
    const connection = connections.find(call.getPeer());
    const observed = this.#begin(method, connection, true, parent);
    const { trace } = observed;
    const callId = incomingCallId(call.metadata.get(CALL_ID_KEY)[0]);
    const metadataOffset = incomingMetadataOffset(call.metadata.get(METADATA_OFFSET_KEY)[0]);
    const [authorization] = call.metadata.get('authorization');
    const context: CallContext = {
      ...connection.context,
      ...(typeof authorization === 'string' ? { authorization } : {}),
      ...(trace === undefined ? {} : { trace }),
      ...(callId === undefined ? {} : { callId }),
      ...(metadataOffset === undefined ? {} : { metadataOffset }),
    };
    return { context, connection, observed };
  }

  #registerStream(grpc: Server, connections: PeerConnections, { method, accept, maxQueuedBytes }: ServedStream): void {
    const response = (call: ServerDuplexStream<Uint8Array, Uint8Array>): void => {
      const connection = connections.find(call.getPeer());
      if (this.#streams.has(method) && !this.#admitsStream(method, connection))
        return void call.emit('error', failureStatus(notAdmitted(method)));
      const observed = this.#begin(method, connection, false);
      acceptServerStream(call, accept, { context: connection.context, connection, observed, maxQueuedBytes });
    };
    grpc.register(method, response, serializeBytes, deserializeBytes, 'bidi');
  }

  #begin(method: string, { context: { peer } }: PeerConnection, traced: boolean, parent?: TraceContext): ObservedCall {
    return this.#observe({ method, traced, parent, attributes: { 'network.peer.address': peer } });
  }
}

function notAdmitted(method: string) {
  return {
    code: 'CLUSTER_AUTHORIZATION_FAILED',
    message: `the client certificate has no role that is authorized to call ${method}`,
  } as const;
}

/** Waits until `promise` resolves, for at most `ms` milliseconds. */
function settledWithin(promise: Promise<void>, ms: number): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, ms);
    void promise.then(() => {
      clearTimeout(timer);
      resolve();
    });
  });
}

/** Creates a gRPC server. It does not listen until `start`. */
export function createGrpcServer(options: GrpcServerOptions): GrpcServer {
  return new RegisteringServer(options);
}

/** Formats an error from `GrpcServer.start` as a message that names the endpoint. */
export function listenErrorText(error: unknown, endpoint: Endpoint): string {
  const code = (error as NodeJS.ErrnoException).code;
  if (code === 'EADDRINUSE') return `cannot listen on ${endpointText(endpoint)}: the port is already in use`;
  return `cannot listen on ${endpointText(endpoint)}: ${code ?? String(error)}`;
}
