import { status, type StatusObject } from '@grpc/grpc-js';
import type { ChannelFailure, ChannelFailureReason } from '@milena/platform';
import { failureOfStatus } from './failure-status';
import { grpcStatusName } from './grpc-status';

/** The caller gave up. */
export const CANCELLED: ChannelFailure = { reason: 'cancelled', message: 'cancelled by the caller' };

/** What it means that a socket failed, by the system's code or a text that has it. A peer that cannot be reached may be alive. */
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
 * Classifies the error of a socket. For a name with several addresses, Node tries each and reports an AggregateError with
 * the code of the first attempt. The peer counts as `refused` only if every address refused: it may listen on just one.
 */
export function socketFailure(error: SocketError): ChannelFailure {
  const { errors } = error as { readonly errors?: readonly SocketError[] };
  if (errors === undefined) return { reason: socketFailureReason(error.code ?? ''), message: error.message };
  const attempts = errors.filter((attempt) => !lacksIpv6(attempt));
  const isRefused = attempts.length > 0 && attempts.every(({ code }) => code === 'ECONNREFUSED');
  return { reason: isRefused ? 'refused' : 'timeout', message: errors.map(({ message }) => message).join(', ') };
}

/**
 * Why grpc-js could not connect or lost the connection; undefined for a status that the peer sent. grpc-js reports these
 * as statuses of its own making, which carry no details but a text.
 */
function connectionReason({ code, details }: StatusObject): ChannelFailureReason | undefined {
  switch (code) {
    case status.DEADLINE_EXCEEDED:
      return 'timeout';
    case status.CANCELLED:
      // We never see our own cancellation here, so the peer or the connection ended the stream.
      return 'reset';
    case status.UNAVAILABLE:
      // A refused stream was not looked at (RFC 9113, 8.7): its peer is stopping, or serves as many calls as it can.
      return details.includes('Stream refused by server') ? 'refused' : socketFailureReason(details);
    case status.INTERNAL:
      return /RST_STREAM|Failed to start HTTP\/2 stream/.test(details) ? 'reset' : undefined;
    default:
      return undefined;
  }
}

/** What a status other than OK means to the caller. */
export function channelFailure(outcome: StatusObject): ChannelFailure {
  const failure = failureOfStatus(outcome.metadata);
  if (failure !== undefined) {
    return { reason: 'status', status: grpcStatusName(outcome.code), failure, message: failure.message };
  }
  const reason = connectionReason(outcome);
  if (reason !== undefined) return { reason, message: outcome.details };
  return { reason: 'status', status: grpcStatusName(outcome.code), message: outcome.details };
}
