import type { Readable } from 'node:stream';
import { failure, type Result } from '@milena/model';
import type { CallContext, UnaryHandler } from '@milena/platform';

/** Tells who calls, as a principal in Kafka's text form, or why the call is refused. Never rejects. */
export type Identify = (caller: CallContext) => Promise<Result<string>>;

/** Undefined when the call ends without one. */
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

/** Answers a unary call of which only the head was read: a stranger's message is neither gathered, inflated nor decoded. */
export async function answerIdentified(
  identify: Identify,
  handler: UnaryHandler,
  messages: Readable,
  caller: CallContext,
): Promise<Result<Uint8Array>> {
  const principal = await identify(caller);
  if (!principal.ok) return principal;
  const request = await firstOf(messages);
  if (request === undefined) return failure('INVALID_REQUEST', 'the call has no message');
  return handler(request, { ...caller, principal: principal.value });
}
