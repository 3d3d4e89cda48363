import { silentLogger, type Channel, type Connector } from '@milena/platform';
import { createVirtualTime } from '@milena/platform/testing';
import type { OutgoingRequest } from '@milena/raft';
import { createRaftClient } from './raft-client';

const { clock, timers } = createVirtualTime();

/** A connector whose endpoints have no server. It counts the open channels. */
function nowhere(): { readonly connector: Connector; open(): number } {
  let open = 0;
  const connect = (): Channel => {
    open += 1;
    return {
      unary: () => Promise.resolve({ ok: false, error: { reason: 'status', message: 'not here' } }),
      openStream: () => ({ send: () => {}, end: () => {}, cancel: () => {} }) as never,
      isConnected: true,
      close: () => (open -= 1),
    };
  };
  return { connector: { connect }, open: () => open };
}

it('keeps only the most recently used connections, and never closes one that is in use', async () => {
  const { connector, open } = nowhere();
  const failed: number[] = [];
  const client = createRaftClient({
    connector,
    clock,
    timers,
    logger: silentLogger,
    handlers: {
      onResponse: () => {},
      onFailure: ({ correlationId }) => failed.push(correlationId),
      onPeerSuspected: () => {},
    },
  });
  const send = (port: number): void => {
    const request = { type: 'describeQuorum' } as const;
    const endpoint = { host: 'moved', port };
    client.send({ nodeId: 1, endpoint, correlationId: port, request, timeoutMs: 1000 } satisfies OutgoingRequest);
  };
  for (let port = 1; port <= 100; port += 1) send(port);
  expect(open()).toBe(100);
  await new Promise((resolve) => setImmediate(resolve));
  expect(failed).toHaveLength(100);
  for (let port = 101; port <= 200; port += 1) {
    send(port);
    await new Promise((resolve) => setImmediate(resolve));
  }
  expect(failed).toHaveLength(200);
  expect(open()).toBe(64);
  client.close();
  expect(open()).toBe(0);
});

it.each([
  ['keeps a connection that is still in its handshakes', true, 1],
  ['closes any other connection', false, 0],
])('after a timeout, %s', async (_name, isConnecting, expectedOpen) => {
  const { connector, open } = nowhere();
  const unary: Channel['unary'] = () => Promise.resolve({ ok: false, error: { reason: 'timeout', message: '' } });
  const client = createRaftClient({
    connector: { connect: (...target) => ({ ...connector.connect(...target), unary, isConnecting }) },
    clock,
    timers,
    logger: silentLogger,
    handlers: { onResponse: () => {}, onFailure: () => {}, onPeerSuspected: () => {} },
  });
  const endpoint = { host: 'slow', port: 9093 };
  client.send({ nodeId: 1, endpoint, correlationId: 1, request: { type: 'describeQuorum' }, timeoutMs: 1000 });
  await new Promise((resolve) => setImmediate(resolve));
  expect(open()).toBe(expectedOpen);
});
