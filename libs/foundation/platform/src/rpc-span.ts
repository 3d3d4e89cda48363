import type { CallOptions } from './channel';
import type { Span, SpanOptions, TraceContext, Tracer } from './tracer';

/**
 * A W3C `traceparent` in the format of version 00, without the fields that later versions may append. W3C forbids
 * version ff and ids of all zeros.
 */
const TRACEPARENT = /^(?!ff)[\da-f]{2}-(?!0{32})[\da-f]{32}-(?!0{16})[\da-f]{16}-[\da-f]{2}$/;

/**
 * Validates the `traceparent` that a peer sent; undefined if it is missing or invalid. It is propagated to other
 * services and written to the metadata log, so no other value may pass.
 */
export function incomingTrace(traceparent: unknown): TraceContext | undefined {
  return typeof traceparent === 'string' && TRACEPARENT.test(traceparent) ? { traceparent } : undefined;
}

export interface RpcSpanOptions extends SpanOptions {
  readonly kind: 'client' | 'server';
  /** The RPC protocol, recorded as `rpc.system.name`. Default: `grpc`. */
  readonly system?: string;
  /** The span's name. Default: the method without its service, such as `Vote`. */
  readonly name?: string;
}

/**
 * Starts the span of a unary call, or of one request and its response on a stream, as OpenTelemetry's RPC conventions
 * (semantic-conventions 1.44) describe it. `path` is `/package.Service/Method`. The span is named `Method`, because
 * Jaeger would cut off the end of the full name, which is in `rpc.method`.
 */
export function startRpcSpan(tracer: Tracer, path: string, rpc: RpcSpanOptions): Span {
  const { system = 'grpc', name = path.slice(path.lastIndexOf('/') + 1), ...options } = rpc;
  const attributes = { 'rpc.system.name': system, 'rpc.method': path.slice(1), ...options.attributes };
  return tracer.startSpan(name, { ...options, attributes });
}

/** Returns the options of a call whose client span the caller has started itself. Empty without a span. */
export function withClientSpan(span: Span | undefined): Pick<CallOptions, 'trace' | 'clientSpan'> {
  return span?.context === undefined ? {} : { trace: span.context, clientSpan: span };
}
