import { silentLogger, type Channel } from '@milena/platform';
import { createVirtualTime } from '@milena/platform/testing';
import { requestClusterId } from './request-cluster-id';

it('repeats the request on a connection that is still in its handshakes, and then tries the next controller', async () => {
  const calls: string[] = [];
  const connect = ({ host }: { readonly host: string }): Channel => ({
    isConnected: false,
    get isConnecting() {
      return calls.length < 3;
    },
    unary() {
      calls.push(host);
      return Promise.resolve({ ok: false, error: { reason: 'timeout', message: '' } });
    },
    openStream() {
      throw new Error('the request needs no stream');
    },
    close() {},
  });
  const request = requestClusterId({
    platform: { timers: createVirtualTime().timers, logger: silentLogger },
    connector: { connect },
    bootstrap: ['slow', 'down'].map((host) => ({ host, port: 9093 })),
  });
  await new Promise((resolve) => setImmediate(resolve));
  request.cancelRequest();
  expect(await request.response).toBeUndefined();
  expect(calls).toEqual(['slow', 'slow', 'slow', 'down']);
});
