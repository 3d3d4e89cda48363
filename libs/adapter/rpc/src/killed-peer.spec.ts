import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import type { ChannelFailure } from '@milena/platform';
import { createGrpcConnector } from './grpc-connector';
import { createGrpcServer } from './grpc-server';
import { waitUntil } from './testing/wait-until';
import { BARE_SERVER } from './testing/bare-server';

const METHOD = '/milena.test.v1.TestService/Stream';
const host = '127.0.0.1';

/** A server, run as a child process, that accepts the stream and prints its port. */
const SERVER = `
  const { Server, ServerCredentials, Metadata } = require('@grpc/grpc-js');
  const server = new Server();
  const same = (bytes) => bytes;
  server.register('${METHOD}', (call) => { call.sendMetadata(new Metadata()); call.on('data', (m) => call.write(m)); }, same, same, 'bidi');
  server.bindAsync('${host}:0', ServerCredentials.createInsecure(), (error, port) => console.log(port));
`;

/** A client, run as a child process, that opens a stream to the port in argv[1]. */
const CALLER = `
  const { Client, credentials } = require('@grpc/grpc-js');
  const client = new Client('${host}:' + process.argv[1], credentials.createInsecure());
  const same = (bytes) => bytes;
  const call = client.makeBidiStreamRequest('${METHOD}', same, same);
  call.on('error', () => {});
  call.resume();
  call.write(Buffer.from('hello'));
`;

function run(script: string, ...argv: string[]): ChildProcess {
  return spawn(process.execPath, ['-e', script, ...argv], { cwd: __dirname, stdio: ['ignore', 'pipe', 'inherit'] });
}

async function killAndWait(child: ChildProcess, condition: () => boolean) {
  child.kill('SIGKILL');
  await waitUntil(condition);
}

describe('a peer that is killed', () => {
  const children: ChildProcess[] = [];
  // No timer fires, so no keep-alive ping can be what detects the failure.
  beforeEach(() => void jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick', 'performance', 'Date'] }));
  afterEach(() => {
    jest.useRealTimers();
    for (const child of children.splice(0)) child.kill('SIGKILL');
  });

  it('is detected immediately by its clients: first as reset, then as refused', async () => {
    const child = run(SERVER);
    children.push(child);
    const [line] = (await once(child.stdout!, 'data')) as [Buffer];
    const endpoint = { host, port: Number(line.toString()) };
    const channel = createGrpcConnector().connect(endpoint, 'test');
    const closed: (ChannelFailure | undefined)[] = [];
    let echoed = 0;
    const stream = channel.openStream(METHOD, {
      onMessage: () => void (echoed += 1),
      onClosed: (failure) => void closed.push(failure),
    });
    stream.send(Buffer.from('hello'));
    await waitUntil(() => echoed === 1);
    await killAndWait(child, () => closed.length === 1);
    expect(closed[0]?.reason).toBe('reset');
    // The sockets of a dying process close one after another, so its port may still listen briefly.
    await waitUntil(() => child.signalCode !== null);
    expect(await channel.unary(METHOD, Buffer.alloc(0), { timeoutMs: 4_000 })).toMatchObject({
      error: { reason: 'refused' },
    });
    channel.close();
  });

  it('is detected immediately by its server: as a reset, not as a clean end', async () => {
    const server = createGrpcServer({ ...BARE_SERVER, host, port: 0 });
    const closed: (ChannelFailure | undefined)[] = [];
    let received = 0;
    server.stream(METHOD, () => ({
      onMessage: () => void (received += 1),
      onClosed: (failure) => void closed.push(failure),
    }));
    const { port } = await server.start();
    const child = run(CALLER, String(port));
    children.push(child);
    await waitUntil(() => received === 1);
    await killAndWait(child, () => closed.length === 1);
    expect(closed[0]?.reason).toBe('reset');
    await server.stop();
  });
});
