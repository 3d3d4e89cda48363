import { once } from 'node:events';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { create, toBinary } from '@bufbuild/protobuf';
import { anyPack } from '@bufbuild/protobuf/wkt';
import { ErrorInfoSchema } from '@milena/proto/google/rpc/error_details';
import { StatusSchema } from '@milena/proto/google/rpc/status';
import { buildBundles, run } from './dev-process';

jest.setTimeout(60_000);

const ADVICE = 'run the same command again to resume it';

/** Runs the CLI against a gRPC server that passes every call to `handle`. */
async function stderrOf(handle: (call: ServerHttp2Stream) => void, ...args: string[]): Promise<string> {
  const server = createServer().on('stream', (call) => handle(call.on('error', () => {})));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { stderr } = await run('milena', ...args, '--admin-server', address).finally(() => server.close());
  return stderr;
}

const disconnect = (call: ServerHttp2Stream) => call.session?.destroy();

const failWith = (reason: string) => (call: ServerHttp2Stream) => {
  const details = [anyPack(ErrorInfoSchema, create(ErrorInfoSchema, { reason }))];
  const status = Buffer.from(toBinary(StatusSchema, create(StatusSchema, { code: 2, details })));
  const trailers = { 'grpc-status': '2', 'grpc-status-details-bin': status.toString('base64') };
  call.respond({ 'content-type': 'application/grpc', ...trailers }, { endStream: true });
};

// The broker goes on with a restore of which the CLI has received no message yet.
describe('milena restore that fails before the first message of its report', () => {
  beforeAll(buildBundles);

  it.each([
    { cause: 'the gateway disconnects', handle: disconnect },
    { cause: 'the broker is down', handle: failWith('BROKER_NOT_AVAILABLE') },
    { cause: 'the broker hangs', handle: failWith('REQUEST_TIMED_OUT') },
  ])('says how to resume it if $cause', async ({ handle }) => {
    expect(await stderrOf(handle, 'restore')).toContain(ADVICE);
  });

  it('gives no such advice if the broker has rejected it, or after a dry run', async () => {
    const rejected = await stderrOf(failWith('POLICY_VIOLATION'), 'restore');
    const dryRun = await stderrOf(disconnect, 'restore', '--dry-run');
    expect(rejected).toContain('POLICY_VIOLATION');
    expect(dryRun).toContain('the connection failed');
    expect(rejected + dryRun).not.toContain(ADVICE);
  });
});
