import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { ConnectionAdmission, DEFAULT_ADMISSION_LIMITS } from '@milena/connection-admission';
import { failure, success, type Result } from '@milena/model';
import { callIdInSeries, silentLogger, noMeter, type CallContext, type CallOptions } from '@milena/platform';
import { createGrpcConnector } from '../grpc-connector';
import { createGrpcServer, type GrpcServerOptions } from '../grpc-server';
import { waitUntil } from '../testing/wait-until';
import { encodeCall } from './call-messages';
import { lengthBytes, PREFACE } from './framing';

const METHOD = '/milena.raft.v1.RaftService/Vote';
const framed = (message: Buffer): Buffer => Buffer.concat([lengthBytes(message.length), message]);
const OPENING = Buffer.concat([PREFACE, framed(Buffer.from(METHOD))]);
const closed = (socket: Socket) => once(socket.on('error', () => undefined).resume(), 'close');

let stop = (): Promise<void> => Promise.resolve();
afterEach(() => stop());

/** Starts an echo server. It rejects the request `fail`, and responds to `wait` when the test releases it. */
async function fixture(options: Partial<GrpcServerOptions> = {}) {
  const server = createGrpcServer({ host: '127.0.0.1', port: 0, ...options });
  const [contexts, waiting] = [[] as CallContext[], [] as (() => void)[]];
  server.unary(METHOD, async (request, context): Promise<Result<Uint8Array>> => {
    contexts.push(context);
    if (request.toString() === 'wait') await new Promise<void>((resolve) => waiting.push(resolve));
    return request.toString() === 'fail' ? failure('NOT_CONTROLLER', 'ask änother') : success(request);
  });
  const endpoint = await server.start();
  const channel = createGrpcConnector().connect(endpoint, 'controller');
  stop = () => (channel.close(), server.stop());
  const send = (text: string, more: Partial<CallOptions> = {}) =>
    channel.unary(METHOD, Buffer.from(text), { timeoutMs: 10_000, isOneOfMany: true, ...more });
  await send('', { isOneOfMany: false });
  /** Whether the last call used a different connection than the first call, which used gRPC. */
  const wasFramed = (): boolean => contexts.at(-1)?.peer !== contexts[0]?.peer;
  async function untilFramed(): Promise<void> {
    do await send('');
    while (!wasFramed());
  }
  return { server, endpoint, channel, contexts, waiting, send, wasFramed, untilFramed };
}

describe('unary calls over a framed stream', () => {
  it('have the same outcomes and origins as over HTTP/2', async () => {
    const { send, contexts, wasFramed, untilFramed } = await fixture();
    const callId = callIdInSeries({ series: 'AAAAAAAAAAAAAAAAAAAAAQ', number: 7 });
    const origin = { callId, trace: { traceparent: `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01` } };
    await untilFramed();
    const texts = ['', 'fail', 'a'.repeat(1_000_000), 'b'];
    const outcomes = [];
    for (const text of texts) outcomes.push(await send(text, origin));
    expect([wasFramed(), contexts.at(-1)]).toMatchObject([true, origin]);
    for (const text of texts) expect(outcomes.shift()).toEqual(await send(text, { isOneOfMany: false }));
  });

  it('do not wait for one another, and never receive the late response of another call', async () => {
    const { send, waiting, untilFramed } = await fixture();
    await untilFramed();
    const late = send('wait', { timeoutMs: 200 });
    expect(await send('beside')).toEqual(success(Buffer.from('beside')));
    expect(await late).toMatchObject({ error: { reason: 'timeout' } });
    await untilFramed();
    const next = send('next');
    waiting.pop()?.();
    expect(await next).toEqual(success(Buffer.from('next')));
  });

  it('complete during a graceful shutdown, which waits for nothing else', async () => {
    const { server, send, waiting, untilFramed } = await fixture();
    await untilFramed();
    const last = send('wait');
    await waitUntil(() => waiting.length === 1);
    const stopped = server.stop(3_600_000);
    waiting.pop()?.();
    expect(await last).toMatchObject({ ok: true });
    await stopped;
    expect(await send('')).toMatchObject({ error: { reason: 'refused' } });
  });

  it.each(['reset', 'cancelled'])('fail as %s when one side closes', async (reason) => {
    const { server, channel, send, waiting, untilFramed } = await fixture();
    await untilFramed();
    const last = send('wait');
    await waitUntil(() => waiting.length === 1);
    await (reason === 'reset' ? server.stop() : channel.close());
    expect(await last).toMatchObject({ error: { reason } });
  });

  it('fall back to gRPC after one attempt if the server authenticates callers', async () => {
    let connections = 0;
    const ipThrottleMs = () => ((connections += 1), 0);
    const outputs = { logger: silentLogger, meter: noMeter };
    const admission = new ConnectionAdmission({
      listener: 'GRPC',
      limits: DEFAULT_ADMISSION_LIMITS,
      ipThrottleMs,
      ...outputs,
    });
    const identify = () => Promise.resolve(success('User:alice'));
    const { endpoint, contexts, send } = await fixture({ identify, admission });
    for (let count = 0; count < 50; count += 1) expect(await send('a')).toMatchObject({ ok: true });
    expect(connections).toBe(2);
    await closed(connect(endpoint).end(Buffer.concat([OPENING, framed(encodeCall(Buffer.from('a'), {}))])));
    expect(new Set(contexts.map(({ principal }) => principal))).toEqual(new Set(['User:alice']));
  });

  it.each([
    ['is not admitted', [encodeCall(Buffer.from('a'), {})], 0, false],
    ['sends no call', [Buffer.from([0xff, 0xff, 1])], 1, true],
    ['does not wait for answers', ['wait', 'a'].map((text) => encodeCall(Buffer.from(text), {})), 2, true],
  ])('are disconnected when the caller %s', async (_, messages, carriedOut, isAdmitted) => {
    const { endpoint, contexts } = await fixture({ admits: () => isAdmitted });
    const socket = connect(endpoint);
    socket.write(Buffer.concat([OPENING, ...messages.map(framed)]));
    await closed(socket);
    expect(contexts).toHaveLength(carriedOut);
  });
});
