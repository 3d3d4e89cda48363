import { bodyOf, readServerPacket } from '@milena/zookeeper/testing';
import { LocalCluster } from './local-cluster';
import { SocketClient } from './socket-client';

const AUTHORIZER = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };
const NO_NODE = -101;
const NO_AUTH = -102;

describe('a read of a topic by an anonymous client', () => {
  const cluster = new LocalCluster();
  afterAll(() => cluster.stop());

  it('follows the authorizer of the controller, and the allow.everyone.if.no.acl.found of the shim', async () => {
    await cluster.startController(AUTHORIZER);
    const errors = [];
    for (const [index, isOpen] of ['false', 'true'].entries()) {
      const keys = { 'allow.everyone.if.no.acl.found': isOpen };
      const [host, port] = (await cluster.startShim(301 + index, keys)).address.split(':');
      const client = await SocketClient.dial(host!, Number(port));
      client.connect({});
      await client.packet();
      client.request(1, 'exists', bodyOf.watchable('/brokers/topics/payroll'));
      errors.push(readServerPacket((await client.packet())!));
      client.destroy();
    }
    expect(errors).toMatchObject([{ error: NO_AUTH }, { error: NO_NODE }]);
    expect(cluster.fatal).toEqual([]);
  }, 60_000);
});
