import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { create, toBinary } from '@bufbuild/protobuf';
import { TransactionService } from '@milena/proto/admin/transaction';
import { buildBundles, run } from './dev-process';

jest.setTimeout(60_000);

/** Starts a gRPC server that responds to every call with the same message. */
async function gatewayReturning(message: Uint8Array) {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  const server = createServer((_, response) => {
    response.writeHead(200, { 'content-type': 'application/grpc' });
    response.addTrailers({ 'grpc-status': '0' });
    response.end(Buffer.concat([prefix, message]));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { server, address: `127.0.0.1:${(server.address() as AddressInfo).port}` };
}

describe('milena transaction list', () => {
  beforeAll(buildBundles);

  it('prints an incomplete list with a warning and succeeds, like other lists', async () => {
    const { output } = TransactionService.method.listTransactions;
    const page = create(output, { transactions: [{ transactionalId: 'checkout' }], unreachable: ['brokers/2'] });
    const { server, address } = await gatewayReturning(toBinary(output, page));
    const listed = await run('milena', 'transaction', 'list', '--admin-server', address).finally(() => server.close());
    expect(listed.stderr).toBe('milena: the list may be incomplete; no response from brokers/2\n');
    expect(listed.stdout).toContain('checkout');
    expect(listed.code).toBe(0);
  });
});
