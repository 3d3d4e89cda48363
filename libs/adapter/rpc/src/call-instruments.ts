import {
  startRpcSpan,
  type ChannelFailure,
  type Distribution,
  type Meter,
  type Span,
  type TraceContext,
  type Tracer,
} from '@milena/platform';

const DURATION_METRIC = {
  client: { name: 'rpc_client_call_duration_seconds', help: 'Duration of gRPC calls made, by method and status' },
  server: { name: 'rpc_server_call_duration_seconds', help: 'Duration of gRPC calls served, by method and status' },
} as const;

/** A call whose duration is measured and that may be traced. */
export interface ObservedCall {
  /** The trace context to propagate: that of the call's span, or the parent's if the call has no span. */
  readonly trace: TraceContext | undefined;
  /** Records the end of the call. `failure` is undefined on success. */
  end(failure: ChannelFailure | undefined): void;
}

/** The attributes of a call at its start. */
export interface CallStart {
  /** Method path: `/package.Service/Method`. */
  readonly method: string;
  readonly parent?: TraceContext | undefined;
  /** Whether the call may get a span. False for streams, whose messages carry their own trace context. */
  readonly traced: boolean;
  readonly attributes: Readonly<Record<string, string | number>>;
  /** The call's span, if the caller starts and ends it (`CallOptions.clientSpan`). */
  readonly clientSpan?: Span | undefined;
}

/** Starts measuring and tracing one call. */
export type ObserveCall = (start: CallStart) => ObservedCall;

export interface CallInstrumentsOptions {
  readonly side: 'client' | 'server';
  /** The RPC protocol. Default: `grpc`. */
  readonly system?: 'grpc' | 'connectrpc';
  readonly tracer: Tracer;
  readonly meter: Meter;
  /** Whether a call without a trace context starts a new trace. Default: false. */
  readonly startsTraces?: boolean;
}

/**
 * Instruments calls: creates a span for each unary call that is part of a trace, and records the duration of each call
 * and stream.
 */
export function createCallInstruments(settings: CallInstrumentsOptions): ObserveCall {
  const { side, system = 'grpc', tracer, meter, startsTraces = false } = settings;
  const { name, help } = DURATION_METRIC[side];
  const durations = new Map<string, Map<string, Distribution>>();

  function duration(method: string, status: string): Distribution {
    let ofMethod = durations.get(method);
    if (ofMethod === undefined) durations.set(method, (ofMethod = new Map<string, Distribution>()));
    let series = ofMethod.get(status);
    if (series === undefined) {
      series = meter.histogram(name, help, { rpc_method: method, rpc_status_code: status });
      ofMethod.set(status, series);
    }
    return series;
  }

  return ({ method: path, parent, traced, attributes, clientSpan }) => {
    const startMs = performance.now();
    const method = path.slice(1);
    const isTraced = traced && tracer.isOn && clientSpan === undefined && (parent !== undefined || startsTraces);
    const span = isTraced ? startRpcSpan(tracer, path, { kind: side, system, parent, attributes }) : undefined;
    if (clientSpan !== undefined)
      for (const [key, value] of Object.entries(attributes)) clientSpan.setAttribute(key, value);
    return {
      trace: span?.context ?? parent,
      end(failure) {
        const statusCode = failure === undefined ? 'OK' : (failure.status ?? failure.reason);
        duration(method, statusCode).record((performance.now() - startMs) / 1000);
        (span ?? clientSpan)?.setAttribute('rpc.status_code', statusCode);
        const error = failure?.failure?.code ?? failure?.status ?? failure?.reason;
        span?.end(error);
      },
    };
  };
}
