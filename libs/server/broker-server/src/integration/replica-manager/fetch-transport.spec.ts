import type { Connector } from '@milena/platform';
import { BrokerFixture } from '../../testing/broker-fixture';

/** Records for each stream whether it sets `borrowsMessages`, which makes the gRPC connector open a framed stream. */
function recordStreams(connector: Connector, framed: boolean[]): Connector {
  return {
    ...connector,
    connect(endpoint, purpose) {
      const channel = connector.connect(endpoint, purpose);
      return {
        isConnected: true,
        unary: (...call) => channel.unary(...call),
        close: () => channel.close(),
        openStream(method, handlers) {
          framed.push(handlers.borrowsMessages === true);
          return channel.openStream(method, handlers);
        },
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
    const fixture = new BrokerFixture({ config, wrapConnector: (connector) => recordStreams(connector, framed) });
    await fixture.start(1, 2, 3);
    fixture.createTopic([1, 2, 3]);
    await fixture.time.advance(100);
    expect(await fixture.produced(1, ['a', 'b'])).toMatchObject({ error: 'NONE' });
    expect(framed).toEqual([isFramed, isFramed]);
  });
});
