import { replicaFetchRpc } from '@milena/cluster-protocol';
import { startRpcSpan, type Span, type TraceContext, type Tracer } from '@milena/platform';

/** The side, place in the trace and start time of a replica Fetch span. */
export interface ReplicaFetchSpanOptions {
  readonly kind: 'client' | 'server';
  readonly parent: TraceContext | undefined;
  readonly startMs: number;
  /** Broker id of the other side. */
  readonly peerId: number;
  /** Whether the stream uses the `framed` transport instead of gRPC. */
  readonly isFramed: boolean;
}

/** Starts the follower's or the leader's span of one request and its response on a replica Fetch stream. */
export function replicaFetchSpan(tracer: Tracer, { peerId, isFramed, ...options }: ReplicaFetchSpanOptions): Span {
  const attributes = { 'milena.peer.node.id': peerId };
  return startRpcSpan(tracer, replicaFetchRpc.method, {
    ...options,
    attributes,
    system: isFramed ? 'milena_framed' : 'grpc',
  });
}
