import { createCertificateAuthority } from '@milena/tls';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo, Socket } from 'node:net';
import { connect, createServer } from 'node:tls';
import { attachReader, READ_BYTES } from './socket-reader';

it('reads TLS data in order into a reused buffer, and delivers nothing while paused', async () => {
  const { key, certificate: cert } = await createCertificateAuthority({ name: 'server', days: 1 });
  const server = createServer({ key, cert }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const sent = randomBytes(8 * 2 ** 20);
  const client = connect({
    host: '127.0.0.1',
    port: (server.address() as AddressInfo).port,
    rejectUnauthorized: false,
  });
  client.end(sent).resume();
  const [socket] = (await once(server, 'secureConnection')) as [Socket];
  const chunks: Buffer[] = [];
  const shared = Buffer.alloc(READ_BYTES);
  const { path } = attachReader(
    socket,
    shared,
    (chunk) => {
      if (socket.isPaused() || chunks.push(Buffer.from(chunk)) % 7 !== 0) return;
      socket.pause();
      setImmediate(() => socket.resume());
    },
    () => shared,
  );
  await once(socket.resume(), 'end');
  server.close();
  expect(path).toBe('reused buffer');
  expect(Buffer.concat(chunks).equals(sent)).toBe(true);
}, 30_000);
