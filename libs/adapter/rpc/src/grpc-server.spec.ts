import { failure, success } from '@milena/model';
import { noMeter, withClientSpan, type Meter } from '@milena/platform';
import { createRecordingTracer } from '@milena/platform/testing';
import { createGrpcConnector } from './grpc-connector';
import { createGrpcServer, listenErrorText, type GrpcServer } from './grpc-server';
import { waitUntil } from './testing/wait-until';
import { BARE_SERVER } from './testing/bare-server';

const ECHO = '/milena.test.v1.TestService/Echo';
const host = '127.0.0.1';

describe('a gRPC server', () => {
  let stops: (() => unknown)[];
  beforeEach(() => {
    stops = [];
  });
  afterEach(async () => {
    for (const stop of stops) await stop();
  });

  const create = (options: Partial<Parameters<typeof createGrpcServer>[0]> = {}): GrpcServer => {
    const server = createGrpcServer({ ...BARE_SERVER, host, port: 0, ...options });
    stops.push(() => server.stop());
    return server;
  };
  const connect = (
    port: number,
    options: Parameters<typeof createGrpcConnector>[0] = { tls: undefined, tracer: undefined, meter: undefined },
    name = host,
  ) => {
    const channel = createGrpcConnector(options).connect({ host: name, port }, 'test');
    stops.unshift(() => channel.close());
    return channel;
  };

  it('has its requests counted by the client, both calls and stream messages', async () => {
    const server = create();
    server.unary(ECHO, (request) => Promise.resolve(success(request)));
    const stream = ECHO.replace('Echo', 'Stream');
    server.stream(stream, (incoming) => ({
      onMessage: (message) => incoming.send(message),
      onClosed: () => undefined,
    }));
    const { port } = await server.start();
    const sent: Record<string, number> = {};
    const counter: Meter['counter'] = (name, _, { rpc_method: method } = {}) => ({
      add: (amount) => void (sent[`${name} ${method}`] = (sent[`${name} ${method}`] ?? 0) + amount),
    });
    const channel = connect(port, { meter: { ...noMeter, counter }, tls: undefined, tracer: undefined });
    await channel.unary(ECHO, Buffer.from('a'), { timeoutMs: 1000 });
    let responses = 0;
    const opened = channel.openStream(stream, { onMessage: () => void (responses += 1), onClosed: () => undefined });
    for (const text of ['a', 'b', 'c']) opened.send(Buffer.from(text));
    await waitUntil(() => responses === 3);
    expect(sent).toEqual({
      'rpc_client_requests_total milena.test.v1.TestService/Echo': 1,
      'rpc_client_requests_total milena.test.v1.TestService/Stream': 3,
    });
  });

  it('names the port that is in use', async () => {
    const { port } = await create().start();
    const second = create({ port });
    const error: unknown = await second.start().catch((reason: unknown) => reason);
    expect(error).toMatchObject({ code: 'EADDRINUSE' });
    expect(listenErrorText(error, { host, port })).toBe(
      `cannot listen on 127.0.0.1:${port}: the port is already in use`,
    );
  });

  it('can be started again after it was stopped', async () => {
    const server = create();
    server.unary(ECHO, (request) => Promise.resolve(success(request)));
    await server.start();
    await server.stop();
    const { port } = await server.start();
    expect(await connect(port).unary(ECHO, Buffer.from('x'), { timeoutMs: 1000 })).toMatchObject({ ok: true });
  });

  it('completes in-flight calls within the grace period, and accepts no new ones', async () => {
    const server = create();
    let response: (() => void) | undefined;
    server.unary(ECHO, (request) => new Promise((resolve) => void (response = () => resolve(success(request)))));
    const endpoint = await server.start();
    const inFlight = connect(endpoint.port).unary(ECHO, Buffer.from('late'), { timeoutMs: 5000 });
    await waitUntil(() => response !== undefined);
    const stopped = server.stop(5000);
    const rejected = await connect(endpoint.port).unary(ECHO, Buffer.from('new'), { timeoutMs: 5000 });
    expect(rejected).toMatchObject({ ok: false, error: { reason: 'refused' } });
    response?.();
    expect(await inFlight).toMatchObject({ ok: true });
    await stopped;
  });

  it('aborts calls that outlast the grace period', async () => {
    const server = create();
    let requested = false;
    server.unary(ECHO, () => {
      requested = true;
      return new Promise(() => {});
    });
    const { port } = await server.start();
    const inFlight = connect(port).unary(ECHO, Buffer.from(''), { timeoutMs: 5000 });
    await waitUntil(() => requested);
    await server.stop(20);
    expect(await inFlight).toMatchObject({ ok: false, error: { reason: 'reset' } });
  });

  it('rejects a request above its size limit', async () => {
    const server = create({ maxReceiveBytes: 1000 });
    server.unary(ECHO, (request) => Promise.resolve(success(request)));
    const { port } = await server.start();
    const outcome = await connect(port).unary(ECHO, Buffer.alloc(2000), { timeoutMs: 1000 });
    expect(outcome).toMatchObject({ ok: false, error: { reason: 'status', status: 'RESOURCE_EXHAUSTED' } });
  });
});

describe('calls over gRPC', () => {
  it('add their attributes to a client span of the caller, and start no second one', async () => {
    const tracer = createRecordingTracer();
    const server = createGrpcServer({ ...BARE_SERVER, host, port: 0, tracer });
    server.unary(ECHO, () => Promise.resolve(failure('NOT_CONTROLLER', 'not here')));
    const { port } = await server.start();
    const channel = createGrpcConnector({ tracer, meter: noMeter, tls: undefined }).connect({ host, port }, 'test');
    const span = tracer.startSpan('own', { kind: 'client' });
    await channel.unary(ECHO, Buffer.from(''), { timeoutMs: 10_000, ...withClientSpan(span) });
    channel.close();
    await server.stop();
    expect(tracer.spans).toMatchObject([
      { name: 'own', attributes: { 'server.port': port, 'rpc.status_code': 'UNAVAILABLE' } },
      { name: 'Echo', kind: 'server', parent: span.context?.traceparent },
    ]);
    expect(tracer.spans[0]?.endMs).toBeUndefined();
  });

  it('create a client span and a server span in one trace, and are timed on both sides', async () => {
    const tracer = createRecordingTracer();
    const recorded: string[] = [];
    const meter: Meter = {
      ...noMeter,
      histogram: (name, _, labels) => ({
        record: (value) =>
          void recorded.push(`${name} ${labels?.['rpc_method']} ${labels?.['rpc_status_code']} ${value >= 0}`),
      }),
    };
    const server = createGrpcServer({ ...BARE_SERVER, host, port: 0, tracer, meter });
    server.unary(ECHO, () => Promise.resolve(failure('NOT_CONTROLLER', 'not here')));
    const { port } = await server.start();
    const channel = createGrpcConnector({ tracer, meter, tls: undefined }).connect({ host, port }, 'test');
    const cause = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`;
    await channel.unary(ECHO, Buffer.from(''), { timeoutMs: 1000, trace: { traceparent: cause } });
    // Calls such as heartbeats belong to no trace and do not start one.
    await channel.unary(ECHO, Buffer.from(''), { timeoutMs: 1000 });
    channel.close();
    await server.stop();
    const method = 'milena.test.v1.TestService/Echo';
    const outcome = {
      'rpc.system.name': 'grpc',
      'rpc.method': method,
      'rpc.status_code': 'UNAVAILABLE',
    };
    const error = 'NOT_CONTROLLER';
    expect(tracer.spans).toMatchObject([
      {
        name: 'Echo',
        kind: 'client',
        parent: cause,
        error,
        attributes: { ...outcome, 'server.address': host, 'server.port': port },
      },
      { name: 'Echo', kind: 'server', parent: tracer.spans[0]?.context.traceparent, error, attributes: outcome },
    ]);
    expect(recorded.sort()).toEqual([
      `rpc_client_call_duration_seconds ${method} UNAVAILABLE true`,
      `rpc_client_call_duration_seconds ${method} UNAVAILABLE true`,
      `rpc_server_call_duration_seconds ${method} UNAVAILABLE true`,
      `rpc_server_call_duration_seconds ${method} UNAVAILABLE true`,
    ]);
  });
});
