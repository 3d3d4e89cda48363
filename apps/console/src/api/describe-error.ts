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

/** Whether a call failed before it reached the admin gateway. */
export function isGatewayUnreachable(error: unknown): boolean {
  if (!(error instanceof ConnectError)) return false;
  // fetch() rejects with a TypeError when the connection fails.
  if (error.cause instanceof TypeError) return true;
  // The gateway's own errors have details, so this is a status such as 502 from a proxy.
  return error.code === Code.Unavailable && error.details.length === 0 && error.rawMessage.startsWith('HTTP ');
}

/** A title and a message for an error of a call, or for any other thrown value. */
export function describeError(error: unknown): { readonly title: string; readonly message: string } {
  const { code, rawMessage, cause } = ConnectError.from(error);
  if (isGatewayUnreachable(error)) {
    const message =
      cause instanceof TypeError
        ? 'The browser failed to connect to the admin gateway.'
        : `The admin gateway is down or overloaded (${rawMessage}).`;
    return { title: 'Gateway unreachable', message };
  }
  // Connect gives an oversized request the same code as a rate limit, so only the message tells them apart.
  if (code === Code.ResourceExhausted && rawMessage.includes('readMaxBytes'))
    return { title: 'Request too large', message: 'A request to the admin API must be smaller than 128 KiB.' };
  return { title: TITLES[code] ?? 'Request failed', message: rawMessage };
}
