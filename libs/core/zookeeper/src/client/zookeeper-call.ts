import type { ByteReader } from '@milena/bytes';
import type { MultiRequest, RequestOf, SetAclRequest, TransactionStep, WatchableRead } from '../protocol/request';
import { errorOf, type ZookeeperError } from '../protocol/zookeeper-error';

/**
 * Outcome of a call. `step` is the zero-based index of the failed step of a multi. Errors raised by the client:
 * - ConnectionLoss: no response arrived. A write may or may not have been applied; check before retrying.
 * - MarshallingError: the response could not be parsed.
 * - SessionExpired, AuthFailed: the session has ended and accepts no more calls.
 * - ThrottledOp: too many requests are pending. The request was not sent.
 * - BadArguments: the request exceeds the server's size limit. It was not sent.
 */
export type ZookeeperResult<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly error: ZookeeperError; readonly step?: number };

/** The requests that can be submitted to a client session. */
export type CallRequest =
  | WatchableRead
  | TransactionStep
  | SetAclRequest
  | MultiRequest
  | RequestOf<'getAcl' | 'raiseSequence' | 'closeSession'>;

/** A request and the parser of its response. Paths are relative to the session's chroot. */
export interface ZookeeperCall<Response> {
  readonly request: CallRequest;
  /** Reads the body of a reply without an error. Throws MalformedInput. */
  readResult(body: ByteReader, chroot: string): ZookeeperResult<Response>;
  /** If set, the result to return in place of a NoNode error. */
  readonly ifMissing?: ZookeeperResult<Response>;
}

/** A call that can also be a step of a multi. */
export interface ZookeeperStep<Response> extends ZookeeperCall<Response> {
  readonly request: TransactionStep;
  readResponse(body: ByteReader, chroot: string): Response;
}

/** Converts a reply into the result of a call. `error` is the error code of the reply header. Throws MalformedInput. */
export function resultOf<Response>(
  call: ZookeeperCall<Response>,
  { error, body, chroot }: { readonly error: number; readonly body: ByteReader; readonly chroot: string },
): ZookeeperResult<Response> {
  if (error === 0) return call.readResult(body, chroot);
  const name = errorOf(error);
  return name === 'NoNode' && call.ifMissing !== undefined ? call.ifMissing : { ok: false, error: name };
}
