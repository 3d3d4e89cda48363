import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { reservePort } from '@milena/platform-node';
import { bodyOf, readServerPacket } from '@milena/zookeeper/testing';
import { LocalCluster } from './local-cluster';
import { SocketClient } from './socket-client';

const HOST = '127.0.0.1';
const PEM = join(__dirname, '../../../adapter/packet-sockets/testdata/localhost.pem');
const LOGIN_REQUIRED = -124;

describe('a shim with ZOOKEEPER and ZOOKEEPER_SECURE', () => {
  const cluster = new LocalCluster();
  afterAll(() => cluster.stop());

  it('serves both ports, each with its own security protocol', async () => {
    const port = await reservePort();
    const securePort = await reservePort();
    const grpc = await reservePort();
    await cluster.startController();
    await cluster.startShim(301, {
      'zookeeper.listeners': `ZOOKEEPER://${HOST}:${port},ZOOKEEPER_SECURE://${HOST}:${securePort},GRPC://${HOST}:${grpc}`,
      'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,ZOOKEEPER:SASL_PLAINTEXT,ZOOKEEPER_SECURE:SSL',
      'listener.name.zookeeper.digest-md5.sasl.jaas.config': 'Module required user_ann="pencil";',
      'listener.name.zookeeper_secure.ssl.keystore.type': 'PEM',
      'listener.name.zookeeper_secure.ssl.keystore.location': PEM,
      'zookeeper.4lw.commands.whitelist': 'stat, conf',
    });
    const plain = () => SocketClient.dial(HOST, port);
    const secure = async () => {
      const socket = connect({ host: HOST, port: securePort, servername: 'localhost', ca: readFileSync(PEM) });
      await once(socket, 'secureConnect');
      return new SocketClient(socket);
    };
    const errors = [];
    for (const client of [await plain(), await secure()]) {
      client.connect({});
      await client.packet();
      client.request(1, 'exists', bodyOf.watchable('/'));
      errors.push(readServerPacket((await client.packet())!));
      client.destroy();
    }
    expect(errors).toMatchObject([{ error: LOGIN_REQUIRED }, { error: 0 }]);
    expect(await (await plain()).word('conf')).toContain('not in the whitelist');
    expect(await (await secure()).word('conf')).toContain(`clientPort=${port}\nsecureClientPort=${securePort}\n`);
    expect(await (await secure()).word('dump')).toBe('dump is not executed because it is not in the whitelist.\n');
    expect(cluster.fatal).toEqual([]);
  });
});
