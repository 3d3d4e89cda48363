import { Code, ConnectError } from '@connectrpc/connect';

const TITLES: Partial<Record<Code, string>> = {
  [Code.InvalidArgument]: 'Invalid request',
  [Code.NotFound]: 'Not found',
  [Code.AlreadyExists]: 'Already exists',
  [Code.PermissionDenied]: 'Access denied',
  [Code.Unauthenticated]: 'Authentication failed',
  [Code.OutOfRange]: 'Out of range',
  [Code.FailedPrecondition]: 'Not possible now',
  [Code.ResourceExhausted]: 'Limit reached',
  [Code.DeadlineExceeded]: 'Timed out',
  [Code.Unavailable]: 'Unavailable',
};

const NO_RESPONSE = 'The admin gateway does not respond.';

/** The error of a call that the console ended or did not send, because the gateway does not respond. */
export const gatewayUnreachable = (): ConnectError => new ConnectError(NO_RESPONSE, Code.Unavailable);

/** Whether a call got no response from the admin gateway, so that its error says nothing about the cluster. */
export function isGatewayUnreachable(error: unknown): boolean {
  if (!(error instanceof ConnectError)) return false;
  // fetch() rejects with a TypeError when the connection fails.
  if (error.cause instanceof TypeError) return true;
  // The gateway's own errors have details, so this is a timeout in the browser, or a status such as 502 from a proxy.
  return (error.code === Code.Unavailable || error.code === Code.DeadlineExceeded) && error.details.length === 0;
}

/** A title and a message for an error of a call, or for any other thrown value. */
export function describeError(error: unknown): { readonly title: string; readonly message: string } {
  const { code, rawMessage } = ConnectError.from(error);
  if (isGatewayUnreachable(error)) {
    const message = rawMessage.startsWith('HTTP ')
      ? `The admin gateway is down or overloaded (${rawMessage}).`
      : NO_RESPONSE;
    return { title: 'Gateway unreachable', message };
  }
  // Connect gives an oversized request the same code as a rate limit, so only the message tells them apart.
  if (code === Code.ResourceExhausted && rawMessage.includes('readMaxBytes'))
    return { title: 'Request too large', message: 'A request to the admin API must be smaller than 128 KiB.' };
  return { title: TITLES[code] ?? 'Request failed', message: rawMessage };
}
