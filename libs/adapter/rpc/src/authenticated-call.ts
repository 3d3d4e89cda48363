import type { Readable } from 'node:stream';
import { failure, type Result } from '@milena/model';
import type { CallContext, UnaryHandler } from '@milena/platform';

/**
 * Authenticates a caller. Resolves to its principal, e.g. `User:alice`, or to the error for the call. Never rejects.
 */
export type AuthenticateCaller = (caller: CallContext) => Promise<Result<string>>;

/** Resolves to the first message of a call, or to undefined if the call ends without one. */
function firstOf(messages: Readable): Promise<Uint8Array | undefined> {
  return new Promise((resolve) => {
    if (messages.destroyed) return resolve(undefined);
    messages.once('data', (message: Uint8Array) => {
      messages.pause();
      resolve(message);
    });
    for (const event of ['end', 'close']) messages.once(event, () => resolve(undefined));
  });
}

/**
 * Authenticates and handles a unary call of which only the headers have been read. The message of an unauthenticated
 * client is never buffered, decompressed or decoded.
 */
export async function handleAuthenticatedCall(
  identify: AuthenticateCaller,
  handler: UnaryHandler,
  messages: Readable,
  caller: CallContext,
): Promise<Result<Uint8Array>> {
  const principal = await identify(caller);
  if (!principal.ok) return principal;
  const request = await firstOf(messages);
  if (request === undefined) return failure('INVALID_REQUEST', 'the call ended without a request message');
  return handler(request, { ...caller, principal: principal.value });
}
