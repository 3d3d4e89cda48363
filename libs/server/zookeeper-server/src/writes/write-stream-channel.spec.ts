import { streamZnodeWritesRpc, writeZnodesRpc } from '@milena/cluster-protocol';
import { failure, success, type Result } from '@milena/model';
import type { CallOptions, ChannelStream } from '@milena/platform';
import { createMemoryNetwork, createRecordingTracer, createVirtualTime } from '@milena/platform/testing';
import { streamingZnodeWrites } from './write-stream-channel';

type Respond = (text: string, stream: ChannelStream) => Result<Uint8Array> | undefined;

/** A shim's channel to a controller whose stream responds with `respond`. */
function setUp(respond: Respond) {
  const time = createVirtualTime();
  const { clock, timers } = time;
  const network = createMemoryNetwork({ clock, timers });
  const server = network.join('controller').server(9093);
  const streams: { callId: string; traceparent: string }[][] = [];
  server.stream(streamZnodeWritesRpc.method, (stream) => {
    const calls: (typeof streams)[number] = [];
    streams.push(calls);
    const onMessage = (message: Uint8Array): void => {
      const { request, ...origin } = streamZnodeWritesRpc.decodeRequest(message);
      calls.push(origin);
      const result = respond(Buffer.from(request).toString(), stream);
      if (result !== undefined) stream.send(streamZnodeWritesRpc.encodeResponse(result));
    };
    return { onMessage, onClosed() {} };
  });
  server.start();
  const tracer = createRecordingTracer();
  const connector = streamingZnodeWrites(network.join('shim').connector, { timers, tracer });
  const channel = connector.connect(server.endpoint, 'controller');
  async function call(text: string, more: Partial<CallOptions> = {}): Promise<string> {
    const options = { timeoutMs: 1_000, callId: text, ...more };
    const outcome = await time.resolve(channel.unary(writeZnodesRpc.method, Buffer.from(text), options), 2_000);
    return outcome.ok ? Buffer.from(outcome.value).toString() : (outcome.error.failure?.code ?? outcome.error.reason);
  }
  return { time, channel, streams, tracer, call };
}

const echo = (text: string) => success(Buffer.from(text));

it('sends all calls with their ids on one stream, which an error does not end', async () => {
  const { call, streams, tracer } = setUp((text) => (text === 'b' ? failure('NOT_CONTROLLER', '') : echo(text)));
  expect([await call('a'), await call('b'), await call('c')]).toEqual(['a', 'NOT_CONTROLLER', 'c']);
  expect(streams.map((calls) => calls.map(({ callId }) => callId))).toEqual([['a', 'b', 'c']]);
  expect(tracer.spans).toEqual([]);
});

it('does not take a late response for that of the next call', async () => {
  const { call, time } = setUp((text, stream) => {
    time.timers.after(200, () => stream.send(streamZnodeWritesRpc.encodeResponse(echo(text))));
    return undefined;
  });
  expect([await call('a', { timeoutMs: 100 }), await call('b')]).toEqual(['timeout', 'b']);
});

it('reports an unknown outcome if the controller ends the stream, and opens a new one', async () => {
  const { call, streams } = setUp((text, stream) => (text === 'a' ? void stream.end() : echo(text)));
  expect([await call('a'), await call('b'), streams.length]).toEqual(['reset', 'b', 2]);
});

it('cancels the call in flight when the channel is closed', async () => {
  const { call, channel } = setUp(() => void channel.close());
  expect(await call('a')).toBe('cancelled');
});
