import { ByteReader, ByteWriter, MalformedInput } from '@milena/bytes';
import { isErrorName, type Result } from '@milena/model';
import { incomingTrace, statusOf, type CallOrigin, type UnaryOutcome } from '@milena/platform';
import { incomingCallId } from '../incoming-call-id';
import { serializeBytes } from '../pass-through';

// A framed stream to a unary method carries that method's calls, one at a time. The server first sends an empty
// message. Every later message starts with a header: a two-byte length, then ASCII text. A request header is `<call id>
// <traceparent>`, and either part may be empty. A response header is empty on success; otherwise it is the Kafka error
// name, and the body is the error message.

function withHead(head: string, body: Uint8Array): Buffer {
  const writer = new ByteWriter(2 + head.length + body.length);
  writer.uint16(head.length);
  writer.utf8(head);
  writer.bytes(body);
  return writer.finish();
}

function headAndBody(message: Uint8Array): readonly [string, Buffer] {
  const reader = new ByteReader(serializeBytes(message));
  return [reader.utf8(reader.uint16()), reader.bytes(reader.remaining)];
}

/** Encodes a unary request as a message of a framed stream. */
export function encodeCall(request: Uint8Array, { callId = '', trace }: CallOrigin): Buffer {
  return withHead(`${callId} ${trace?.traceparent ?? ''}`, request);
}

/** Decodes a unary request from a framed stream. `request` is a view of `message`. Throws MalformedInput. */
export function decodeCall(message: Uint8Array): { readonly request: Buffer; readonly origin: CallOrigin } {
  const [head, request] = headAndBody(message);
  const [id, traceparent] = head.split(' ', 2);
  const [callId, trace] = [incomingCallId(id), incomingTrace(traceparent)];
  return { request, origin: { ...(callId !== undefined && { callId }), ...(trace && { trace }) } };
}

/** Encodes a unary response or error as a message of a framed stream. */
export function encodeCallResponse(handler: Result<Uint8Array>): Buffer {
  return handler.ok ? withHead('', handler.value) : withHead(handler.error.code, Buffer.from(handler.error.message));
}

/** Decodes a unary response to the outcome that gRPC would have produced. Copies `bytes`. Throws MalformedInput. */
export function decodeCallResponse(bytes: Uint8Array): UnaryOutcome {
  const [code, body] = headAndBody(bytes);
  if (code === '') return { ok: true, value: Buffer.from(body) };
  if (!isErrorName(code)) throw new MalformedInput('the response has an unknown error name');
  return { ok: false, error: statusOf({ code, message: body.toString() }) };
}
