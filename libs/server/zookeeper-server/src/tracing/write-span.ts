import type { Span, Tracer } from '@milena/platform';
import { MalformedInput, readWriteOutcome, sessionIdText, type Operation } from '@milena/zookeeper';
import { tryReadRequest } from '../handle-request';
import { pathAttribute } from './path-attribute';

/** A client's write request, as a packet without the length prefix. */
interface ReceivedWrite {
  readonly operation: Operation;
  readonly packet: Buffer;
  readonly sessionId: bigint;
  readonly remoteAddress: string;
}

/** Starts the root span of a write, such as `zookeeper setData`. Undefined if the rate limit or the sampler rejects it. */
export function startWriteSpan(tracer: Tracer, write: ReceivedWrite): Span | undefined {
  const { operation, packet, sessionId, remoteAddress } = write;
  const name = `zookeeper ${operation}`;
  if (!tracer.admits(name)) return undefined;
  const request = tryReadRequest(operation, packet);
  const first = request?.operation === 'multi' ? request.steps[0] : request;
  const attributes = {
    'rpc.system.name': 'zookeeper',
    'rpc.method': operation,
    'network.peer.address': remoteAddress,
    'milena.zookeeper.session.id': sessionIdText(sessionId),
    ...(first !== undefined && 'path' in first && pathAttribute(first.path)),
  };
  const span = tracer.startSpan(name, { kind: 'server', attributes });
  // A batch has one trace context, so a write that is not sampled must not take it from a sampled one.
  if (isSampled(span)) return span;
  span.end();
  return undefined;
}

/** Ends the root span of a write with the zxid and the error in its reply. No reply means a closed connection. */
export function endWriteSpan(span: Span, operation: Operation | undefined, reply: Buffer | undefined): void {
  if (operation === undefined || reply === undefined) return span.end('ConnectionLoss');
  try {
    const { zxid, error } = readWriteOutcome(operation, reply);
    span.setAttribute('milena.zookeeper.zxid', zxid);
    span.end(error);
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
    span.end('MarshallingError');
  }
}

/** Whether the `sampled` flag, the lowest bit of a W3C `traceparent`, is set. */
function isSampled({ context }: Span): boolean {
  return context !== undefined && Number.parseInt(context.traceparent.slice(-1), 16) % 2 === 1;
}
