import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { create, toBinary } from '@bufbuild/protobuf';
import type { QuorumAdmin } from '@milena/controller-client';
import { success } from '@milena/model';
import { GetQuorumResponseSchema } from '@milena/proto/admin/quorum';
import { newVoterEndpoint } from '../src/commands/quorum/new-voter-endpoint';

jest.setTimeout(60_000);

const dir = mkdtempSync(join(tmpdir(), 'milena-new-voter-'));
const commandConfig = join(dir, 'profile.properties');
let seconds = 0n;

/** A gateway whose quorum has the leader 101, and two running observers: broker 1 and controller 104. */
const gateway = createServer((_, response) => {
  const lastFetchTime = { seconds: ++seconds };
  const voters = [{ nodeId: 101, lastFetchTime }];
  const observers = [
    { nodeId: 1, lastFetchTime },
    { nodeId: 104, lastFetchTime, endpoint: 'new:9093' },
  ];
  const message = toBinary(
    GetQuorumResponseSchema,
    create(GetQuorumResponseSchema, { quorum: { leaderId: 101, voters, observers } }),
  );
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  response.writeHead(200, { 'content-type': 'application/grpc' });
  response.addTrailers({ 'grpc-status': '0' });
  response.end(Buffer.concat([prefix, message]));
});

const throughBroker: QuorumAdmin = {
  describe: () => Promise.resolve(success({ clusterId: 'c', leaderId: 101, epoch: 1, voters: [], observers: [] })),
  changeVoters: () => Promise.reject(new Error('no voter may change')),
};
const endpointOf = (nodeId: number) =>
  newVoterEndpoint(
    nodeId,
    { bootstrapServer: 'unused:9092', commandConfig, output: 'table', timeout: 30_000 },
    throughBroker,
  );

beforeAll(async () => {
  await once(gateway.listen(0, '127.0.0.1'), 'listening');
  writeFileSync(commandConfig, `admin.servers=127.0.0.1:${(gateway.address() as AddressInfo).port}\n`);
});

afterAll(() => {
  gateway.close();
  rmSync(dir, { recursive: true });
});

describe("the listener of a new voter, from the profile's gateway", () => {
  it('is that of the running observer', async () => {
    expect(await endpointOf(104)).toEqual(success({ host: 'new', port: 9093 }));
  });

  it('is not awaited until the timeout for a node id that does not exist', async () => {
    expect(await endpointOf(7)).toMatchObject({ ok: false, error: { code: 'VOTER_NOT_FOUND' } });
  });

  it('is not awaited for a running broker', async () => {
    await expect(endpointOf(1)).rejects.toThrow('node 1 is running, but is not a controller; the voters are 101');
  });
});
