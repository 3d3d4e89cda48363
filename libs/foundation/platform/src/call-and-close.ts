import type { CallOptions, Channel, UnaryOutcome } from './channel';

/**
 * Makes a read-only call on a new channel, and closes the channel. A call that fails while the connection is still in
 * its handshakes is repeated, because a slow peer is not an unreachable one; see `Channel.isConnecting`. Never rejects.
 */
export async function callAndClose(
  channel: Channel,
  method: string,
  request: Uint8Array,
  options: CallOptions,
): Promise<UnaryOutcome> {
  let outcome: UnaryOutcome;
  do outcome = await channel.unary(method, request, options);
  while (!outcome.ok && channel.isConnecting === true);
  channel.close();
  return outcome;
}
