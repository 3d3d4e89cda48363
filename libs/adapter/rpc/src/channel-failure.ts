import { status, type StatusObject } from '@grpc/grpc-js';
import type { ChannelFailure, ChannelFailureReason } from '@milena/platform';
import { failureOfStatus } from './failure-status';
import { grpcStatusName } from './grpc-status';

/** The failure of a call that the caller cancelled. */
export const CANCELLED: ChannelFailure = { reason: 'cancelled', message: 'cancelled by the caller' };

/**
 * Classifies a socket error by its system error code, or a text that contains it. An unreachable peer may still be
 * alive.
 */
function socketFailureReason(text: string): ChannelFailureReason {
  if (text.includes('ECONNREFUSED')) return 'refused';
  return /ETIMEDOUT|EHOSTUNREACH|ENETUNREACH|Name resolution failed|ENOTFOUND|EAI_/.test(text) ? 'timeout' : 'reset';
}

/** One failed attempt to connect, or the error of an established connection. */
type SocketError = NodeJS.ErrnoException & { readonly address?: string };

/** Whether the attempt failed only because this machine has no IPv6 connectivity, which proves nothing about the peer. */
function lacksIpv6({ code, address = '' }: SocketError): boolean {
  return address.includes(':') && (code === 'ENETUNREACH' || code === 'EADDRNOTAVAIL');
}

/**
 * Classifies a socket error. For a name with several addresses, Node tries each and reports an AggregateError with the
 * code of the first attempt. The result is `refused` only if every address refused the connection, because the peer may
 * listen on just one.
 */
export function socketFailure(error: SocketError): ChannelFailure {
  const { errors } = error as { readonly errors?: readonly SocketError[] };
  if (errors === undefined) return { reason: socketFailureReason(error.code ?? ''), message: error.message };
  const attempts = errors.filter((attempt) => !lacksIpv6(attempt));
  const isRefused = attempts.length > 0 && attempts.every(({ code }) => code === 'ECONNREFUSED');
  return { reason: isRefused ? 'refused' : 'timeout', message: errors.map(({ message }) => message).join(', ') };
}

/**
 * Why grpc-js failed to connect or lost the connection; undefined for a status that the peer sent. grpc-js reports
 * connection failures as statuses that it generates itself, with only a text as details.
 */
function connectionReason({ code, details, metadata }: StatusObject): ChannelFailureReason | undefined {
  switch (code) {
    case status.DEADLINE_EXCEEDED:
      return 'timeout';
    case status.CANCELLED:
      // A local cancellation never gets here, so the peer or the connection ended the stream.
      return 'reset';
    case status.UNAVAILABLE:
      // A status with response headers comes from a proxy. Its text may quote ECONNREFUSED from the proxy's last
      // attempt, which does not prove that no earlier attempt was executed.
      if (metadata.get('content-type').length > 0) return 'reset';
      // The call was still waiting for a connection when its channel gave up on the attempt.
      if (details.includes('Channel closed before call started')) return 'timeout';
      // A refused stream was not processed (RFC 9113, section 8.7): the peer is stopping or at its limit of concurrent
      // calls.
      return details.includes('Stream refused by server') ? 'refused' : socketFailureReason(details);
    case status.INTERNAL:
      return /RST_STREAM|Failed to start HTTP\/2 stream/.test(details) ? 'reset' : undefined;
    default:
      return undefined;
  }
}

/** Converts a gRPC status other than OK to a ChannelFailure. */
export function channelFailure(outcome: StatusObject): ChannelFailure {
  const failure = failureOfStatus(outcome.metadata);
  if (failure !== undefined) {
    return { reason: 'status', status: grpcStatusName(outcome.code), failure, message: failure.message };
  }
  const reason = connectionReason(outcome);
  // grpc-js appends this label to a connection error even if it has no note.
  if (reason !== undefined) return { reason, message: outcome.details.replace(/\.? Resolution note: $/, '') };
  return { reason: 'status', status: grpcStatusName(outcome.code), message: outcome.details };
}
