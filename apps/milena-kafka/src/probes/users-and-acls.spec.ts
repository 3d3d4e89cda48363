import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { alterUserScramCredentials, createAcls, metadata } from '@milena/kafka-protocol';
import { numberedAcl } from '@milena/metadata';
import { errorName } from '@milena/model';
import type { AclOptions, KafkaOptions } from '../api/options';
import { Cluster } from '../cluster/cluster';
import { parseSecurity } from '../security/security-options';
import { sendDirectRequest } from './send-direct-request';
import { applyUsersAndAcls } from './users-and-acls';

const allow = (topic: string): AclOptions => ({ user: '*', operations: ['Describe'], topic });

/** Sends a Metadata request through a socket. Resolves to the error of the topic. */
async function describeTopic(address: string, name: string): Promise<string> {
  const header = { apiVersion: 9, correlationId: 0, clientId: 'spec' };
  const request = metadata.encodeRequest(header, { topics: [{ name }], allowAutoTopicCreation: false });
  const size = Buffer.alloc(4);
  size.writeInt32BE(request.length);
  const socket = connect(Number(address.split(':')[1]), '127.0.0.1');
  socket.write(Buffer.concat([size, request]));
  const [response] = (await once(socket, 'data')) as [Buffer];
  socket.destroy();
  return errorName(metadata.decodeResponse(9, response.subarray(4)).body.topics[0]!.errorCode);
}

describe('a start with an existing data directory', () => {
  let dataDir: string;
  let cluster: Cluster | undefined;
  beforeEach(() => void (dataDir = mkdtempSync(join(tmpdir(), 'milena-kafka-'))));
  afterEach(async () => {
    await cluster?.stop();
    cluster = undefined;
    rmSync(dataDir, { recursive: true });
  });

  async function startNodes(options: KafkaOptions): Promise<Cluster> {
    await cluster?.stop();
    cluster = new Cluster({ ...options, dataDir });
    await cluster.start();
    return cluster;
  }

  async function start(options: KafkaOptions) {
    const started = await startNodes(options);
    const warnings: unknown[] = [];
    started.logger.warn = (...event) => void warnings.push(event);
    const restore = await applyUsersAndAcls(started);
    return { restore, warnings };
  }

  const content = () => ({
    users: [...new Set(Array.from(cluster!.image().scramCredentials(), ({ user }) => user))].sort(),
    acls: Array.from(cluster!.image().acls.values(), ({ resourceName }) => resourceName).sort(),
  });

  it('retains what a client has created, until a reset', async () => {
    const options = { users: ['shop'], acls: [allow('orders')] };
    await start(options);
    const password = { mechanism: 1, iterations: 4096, salt: Buffer.alloc(16), saltedPassword: Buffer.alloc(32) };
    const upsertions = [{ name: 'own', ...password }];
    await sendDirectRequest(cluster!.anyServer, alterUserScramCredentials, { deletions: [], upsertions });
    const creations = parseSecurity({ acls: [allow('own')] }).acls!.map(numberedAcl);
    await sendDirectRequest(cluster!.anyServer, createAcls, { creations });

    const { restore, warnings } = await start(options);
    expect(content()).toEqual({ users: ['own', 'shop'], acls: ['orders', 'own'] });
    expect(warnings).toEqual([]);
    await restore();
    expect(content()).toEqual({ users: ['shop'], acls: ['orders'] });
  });

  it('deletes and logs what was removed from an option, but nothing of an absent option', async () => {
    await start({ users: ['shop', 'billing'], acls: [allow('orders'), allow('bills')] });
    const first = await start({ users: ['shop'] });
    expect(content()).toEqual({ users: ['shop'], acls: ['bills', 'orders'] });
    expect(first.warnings).toEqual([['deleted a user that was removed from the options', { user: 'billing' }]]);

    const second = await start({ acls: [allow('orders')] });
    expect(content()).toEqual({ users: ['shop'], acls: ['orders'] });
    const acl = 'ALLOW DESCRIBE on TOPIC bills for User:* from *';
    expect(second.warnings).toEqual([['deleted an ACL that was removed from the options', { acl }]]);
  });

  it('authorizes no early request by an ACL that it is about to delete', async () => {
    await start({ acls: [allow('orders')] });
    const started = await startNodes({ acls: [] });
    const early = describeTopic(started.broker(1).address, 'orders');
    await Promise.race([early, delay(100)]);
    await applyUsersAndAcls(started);
    started.admitClients();
    expect(await early).toBe('TOPIC_AUTHORIZATION_FAILED');
  });
});
