import type { ChannelFailure } from '@milena/platform';
import { createGrpcConnector } from './grpc-connector';

/** Malformed hosts that a peer might send. */
const NO_HOSTS = ['a\nb', 'a\0'];

describe('an endpoint with a malformed host', () => {
  it.each(NO_HOSTS)('fails the calls to %j and affects nothing else', async (host) => {
    const channel = createGrpcConnector().connect({ host, port: 9093 }, 'test');
    const outcome = await channel.unary('/a.B/C', new Uint8Array(), { timeoutMs: 1000 });
    expect(outcome).toMatchObject({ ok: false, error: { reason: 'timeout' } });
    const failure = await new Promise<ChannelFailure | undefined>((resolve) => {
      channel.openStream('/a.B/C', { onMessage() {}, onClosed: resolve });
    });
    expect(failure?.reason).toBe('timeout');
    channel.close();
  });
});
