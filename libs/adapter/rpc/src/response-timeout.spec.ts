import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { DEFAULT_PAUSE_GRACE, type Channel } from '@milena/platform';
import { PREFACE } from './framed/framing';
import { createGrpcConnector } from './grpc-connector';

const DEADLINE = '/milena.test.v1.TestService/Deadline';
const GREET = '/milena.test.v1.TestService/Greet';
const host = '127.0.0.1';
const TURN_MS = 700;

const GRPC_SERVER = `
  const { Server, ServerCredentials } = require('@grpc/grpc-js');
  const server = new Server();
  const same = (bytes) => bytes;
  const leftMs = (call, respond) => respond(null, Buffer.from(String(call.getDeadline() - Date.now())));
  server.register('${DEADLINE}', leftMs, same, same, 'unary');
  server.register('${GREET}', (call) => call.write(Buffer.alloc(0)), same, same, 'bidi');
  server.bindAsync('${host}:0', ServerCredentials.createInsecure(), (error, port) => console.log(port));
`;

/** Sends the preface and one empty frame on every connection. */
const FRAMED_SERVER = `
  const greet = (socket) => socket.on('error', () => {}).write('${PREFACE.toString()}\\0\\0\\0\\0');
  const server = require('node:net').createServer(greet).listen(0, '${host}', () => console.log(server.address().port));
`;

/** Makes every turn of the event loop take `TURN_MS` until `work` is done. */
async function whileStarved<T>(work: () => Promise<T>): Promise<T> {
  let next = setImmediate(function block() {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, TURN_MS);
    next = setImmediate(block);
  });
  return work().finally(() => clearImmediate(next));
}

let server: ChildProcess;
let channel: Channel;
let lateRpcCount = 0;
const pauseGrace = { ...DEFAULT_PAUSE_GRACE, lateRpcs: { add: () => void (lateRpcCount += 1) } };
const call = (method: string, timeoutMs: number) => channel.unary(method, Buffer.alloc(0), { timeoutMs });

/** Runs a server that prints its port in a child process, which keeps running while the spec is blocked. */
async function connectTo(program: string, connectTimeoutMs: number): Promise<void> {
  server = spawn(process.execPath, ['-e', program], { cwd: __dirname, stdio: ['ignore', 'pipe', 'inherit'] });
  const [line] = (await once(server.stdout!, 'data')) as [Buffer];
  const connector = createGrpcConnector({
    tls: undefined,
    tracer: undefined,
    meter: undefined,
    timers: { pauseGrace },
    connectTimeoutMs,
  });
  channel = connector.connect({ host, port: Number(line.toString()) }, 'test');
}

afterEach(() => {
  channel.close();
  server.kill('SIGKILL');
});

describe('the timeout of a call', () => {
  beforeEach(async () => {
    await connectTo(GRPC_SERVER, 10_000);
    await call(DEADLINE, 10_000);
    lateRpcCount = 0;
  });

  it('does not expire before a starved caller has sent the request and read the response', async () => {
    expect(await whileStarved(() => call(DEADLINE, TURN_MS / 2))).toMatchObject({ ok: true });
    expect(lateRpcCount).toBe(1);
  });

  it('expires for a starved caller without a pause grace', async () => {
    pauseGrace.durationMs = 0;
    const outcome = await whileStarved(() => call(DEADLINE, TURN_MS / 2));
    pauseGrace.durationMs = 1_000;
    expect(outcome).toMatchObject({ error: { reason: 'timeout' } });
  });

  it('expires for a starved caller if the server has stopped', async () => {
    server.kill('SIGSTOP');
    const error = { reason: 'timeout', message: 'no response within 50 ms' };
    expect(await whileStarved(() => call(DEADLINE, 50))).toEqual({ ok: false, error });
    expect(lateRpcCount).toBe(0);
  });

  it.each([30_000.5, 99_999_999, 100_000_000])('reaches the server as a deadline in %d ms', async (timeoutMs) => {
    const outcome = await call(DEADLINE, timeoutMs);
    const leftMs = outcome.ok ? Number(Buffer.from(outcome.value).toString()) : NaN;
    expect(leftMs).toBeGreaterThan(timeoutMs - 5_000);
    expect(leftMs).toBeLessThanOrEqual(Math.ceil(timeoutMs));
  });
});

describe('the connect timeout of a stream', () => {
  /** Opens a stream, and resolves to its first message or to the failure that ends it. */
  const firstEvent = (borrowsMessages: boolean) =>
    new Promise((resolve) => {
      channel.openStream(GREET, { borrowsMessages, onMessage: () => resolve('message'), onClosed: resolve });
    });

  it('does not expire before a starved caller has read the response headers of gRPC', async () => {
    await connectTo(GRPC_SERVER, TURN_MS / 2);
    // On a busy machine, the handshakes can exceed so short a timeout.
    while (!channel.isConnected) await call(DEADLINE, 10_000);
    expect(await whileStarved(() => firstEvent(false))).toBe('message');
  });

  it('does not expire before a starved caller has read the preface of a framed stream', async () => {
    await connectTo(FRAMED_SERVER, TURN_MS / 2);
    expect(await whileStarved(() => firstEvent(true))).toBe('message');
  });
});
