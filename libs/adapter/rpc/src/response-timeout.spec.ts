import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import type { Channel } from '@milena/platform';
import { createGrpcConnector } from './grpc-connector';

const DEADLINE = '/milena.test.v1.TestService/Deadline';
const host = '127.0.0.1';
const TURN_MS = 700;

/** A server in a child process, which keeps running while the spec is blocked. It prints its port. */
const SERVER = `
  const { Server, ServerCredentials } = require('@grpc/grpc-js');
  const server = new Server();
  const same = (bytes) => bytes;
  const leftMs = (call, respond) => respond(null, Buffer.from(String(call.getDeadline() - Date.now())));
  server.register('${DEADLINE}', leftMs, same, same, 'unary');
  server.bindAsync('${host}:0', ServerCredentials.createInsecure(), (error, port) => console.log(port));
`;

/** Makes every turn of the event loop take `TURN_MS` until `work` is done. */
async function whileStarved<T>(work: () => Promise<T>): Promise<T> {
  let next = setImmediate(function block() {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, TURN_MS);
    next = setImmediate(block);
  });
  return work().finally(() => clearImmediate(next));
}

describe('the timeout of a call', () => {
  let server: ChildProcess;
  let channel: Channel;
  const call = (method: string, timeoutMs: number) => channel.unary(method, Buffer.alloc(0), { timeoutMs });

  beforeEach(async () => {
    server = spawn(process.execPath, ['-e', SERVER], { cwd: __dirname, stdio: ['ignore', 'pipe', 'inherit'] });
    const [line] = (await once(server.stdout!, 'data')) as [Buffer];
    channel = createGrpcConnector().connect({ host, port: Number(line.toString()) }, 'test');
    await call(DEADLINE, 10_000);
  });

  afterEach(() => {
    channel.close();
    server.kill('SIGKILL');
  });

  it('does not expire before a starved caller has sent the request and read the response', async () => {
    expect(await whileStarved(() => call(DEADLINE, TURN_MS / 2))).toMatchObject({ ok: true });
  });

  it('expires for a starved caller if the server has stopped', async () => {
    server.kill('SIGSTOP');
    const error = { reason: 'timeout', message: 'no response within 50 ms' };
    expect(await whileStarved(() => call(DEADLINE, 50))).toEqual({ ok: false, error });
  });

  it.each([30_000.5, 99_999_999, 100_000_000])('reaches the server as a deadline in %d ms', async (timeoutMs) => {
    const outcome = await call(DEADLINE, timeoutMs);
    const leftMs = outcome.ok ? Number(Buffer.from(outcome.value).toString()) : NaN;
    expect(leftMs).toBeGreaterThan(timeoutMs - 5_000);
    expect(leftMs).toBeLessThanOrEqual(Math.ceil(timeoutMs));
  });
});
