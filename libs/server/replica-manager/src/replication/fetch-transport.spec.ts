import { replicaFetchRpc } from '@milena/cluster-protocol';
import type { Connector, StreamHandlers } from '@milena/platform';
import { ReplicaFixture } from '../testing/replica-fixture';

const REJECTED = {
  error: 'CLUSTER_AUTHORIZATION_FAILED',
  errorMessage: '',
  keepsPositions: false,
  partitions: [],
} as const;

/** Lets `wrap` observe or replace the handlers of each stream that a broker opens. */
function wrapStreams(connector: Connector, wrap: (handlers: StreamHandlers) => StreamHandlers): Connector {
  return {
    ...connector,
    connect(endpoint, purpose) {
      const channel = connector.connect(endpoint, purpose);
      return {
        isConnected: true,
        unary: (...call) => channel.unary(...call),
        close: () => channel.close(),
        openStream: (method, handlers) => channel.openStream(method, wrap(handlers)),
      };
    },
  };
}

describe('replica.fetch.transport', () => {
  test.each([
    [{}, true],
    [{ 'replica.fetch.transport': 'framed' }, true],
    [{ 'replica.fetch.transport': 'grpc' }, false],
  ])('with %j, followers replicate and their streams are framed: %s', async (config, isFramed) => {
    const framed: boolean[] = [];
    const record = (handlers: StreamHandlers): StreamHandlers => {
      // `borrowsMessages` makes the gRPC connector open a framed stream.
      framed.push(handlers.borrowsMessages === true);
      return handlers;
    };
    const fixture = new ReplicaFixture({ config, wrapConnector: (connector) => wrapStreams(connector, record) });
    await fixture.start(1, 2, 3);
    fixture.createTopic([1, 2, 3]);
    await fixture.time.advance(100);
    expect(await fixture.produced(1, ['a', 'b'])).toMatchObject({ error: 'NONE' });
    expect(framed).toEqual([isFramed, isFramed]);
  });
});

test('a follower opens a new stream after a fetch response without a request', async () => {
  let streams = 0;
  const addResponses = (handlers: StreamHandlers): StreamHandlers => {
    streams += 1;
    // The follower sends no request while it backs off after a rejection.
    const onMessage = (): void => {
      for (let count = 0; count < 10; count += 1) handlers.onMessage(replicaFetchRpc.encodeResponse(REJECTED));
    };
    return streams === 1 ? { ...handlers, onMessage } : handlers;
  };
  const fixture = new ReplicaFixture({ wrapConnector: (connector) => wrapStreams(connector, addResponses) });
  await fixture.start(1, 2);
  fixture.createTopic([1, 2]);
  await fixture.time.advance(2_000);
  expect(await fixture.produced(1, ['a'])).toMatchObject({ error: 'NONE' });
  expect(streams).toBe(2);
});
