import { readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createServer, type Server } from 'node:tls';
import { createPacketConnector, type ConnectorTls } from './packet-connector';

/** Private key and self-signed certificate for localhost. */
const pem = readFileSync(join(__dirname, '..', 'testdata', 'localhost.pem'));
const PACKET = Buffer.from([0, 0, 0, 2, 104, 105]);

describe('a connection over TLS', () => {
  let server: Server;
  beforeEach(async () => {
    const options = { key: pem, cert: pem, ca: pem, requestCert: true, rejectUnauthorized: true };
    server = createServer(options, (socket) => socket.on('error', () => undefined).write(PACKET));
    await new Promise<void>((resolve) => server.listen(0, resolve));
  });
  afterEach(() => void server.close());

  /** Returns the first packet received, or the reason why the connection closed without one. */
  function outcome(tls: ConnectorTls, host = 'localhost'): Promise<string> {
    const { port } = server.address() as AddressInfo;
    return new Promise((resolve) => {
      const connection = createPacketConnector({ tls }).connect(
        { host, port },
        {
          onOpen: () => undefined,
          onPacket: (packet) => {
            resolve(packet.toString());
            connection.close();
          },
          onClosed: resolve,
        },
      );
    });
  }

  it('delivers packets when both certificates are valid', async () => {
    expect(await outcome({ trusted: pem, own: pem, checksHost: true })).toBe('hi');
  });

  it('fails if the server certificate is untrusted or does not match the hostname', async () => {
    expect(await outcome({ own: pem, checksHost: true })).toMatch(/self-signed certificate/);
    expect(await outcome({ trusted: pem, own: pem, checksHost: true }, '127.0.0.2')).toMatch(/does not match/);
    expect(await outcome({ trusted: pem, own: pem, checksHost: false }, '127.0.0.2')).toBe('hi');
  });

  it('trusts a certificate that is no root CA, as Java does', async () => {
    const issued = readFileSync(join(__dirname, '..', 'testdata', 'issued-by-a-ca.pem'));
    server.setSecureContext({ key: issued, cert: issued, ca: pem });
    expect(await outcome({ trusted: issued, own: pem, checksHost: false })).toBe('hi');
  });

  it('sends the server name', async () => {
    const named = new Promise((resolve) => server.once('secureConnection', ({ servername }) => resolve(servername)));
    await outcome({ trusted: pem, own: pem, checksHost: true });
    expect(await named).toBe('localhost');
  });

  it('reports an invalid key instead of throwing', async () => {
    expect(await outcome({ own: Buffer.from('no PEM'), checksHost: true })).toMatch(/PEM|DECODER/);
  });

  it('is rejected without a client certificate if the server requires one', async () => {
    expect(await outcome({ trusted: pem, checksHost: true })).not.toBe('hi');
  });
});
