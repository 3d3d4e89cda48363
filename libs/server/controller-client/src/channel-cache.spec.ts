import type { Channel, ChannelFailureReason } from '@milena/platform';
import { createChannelCache } from './channel-cache';

it.each<[string, ChannelFailureReason, boolean, number]>([
  ['an error of the peer', 'status', false, 1],
  ['a timeout during the handshakes', 'timeout', true, 1],
  ['a timeout of an established connection', 'timeout', false, 2],
  ['a reset', 'reset', false, 2],
])('opens a new connection only after a connection failure: %s', async (_name, reason, isConnecting, expected) => {
  let connections = 0;
  const connect = (): Channel => {
    connections += 1;
    return {
      isConnected: !isConnecting,
      isConnecting,
      unary: () => Promise.resolve({ ok: false, error: { reason, message: '' } }),
      openStream: () => {
        throw new Error('the cache opens no streams');
      },
      close() {},
    };
  };
  const cache = createChannelCache({ connector: { connect }, purpose: 'test' });
  for (let call = 0; call < 2; call += 1)
    await cache.unary({ host: 'controller-1', port: 9093 }, '/a.B/C', new Uint8Array(), { timeoutMs: 2_000 });
  expect(connections).toBe(expected);
});
