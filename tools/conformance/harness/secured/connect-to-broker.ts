// A socket to a broker for requests that a case writes by hand.
import { createHash, createHmac, pbkdf2Sync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { saslAuthenticateRequest, saslHandshakeRequest } from '../clients/raw-requests.ts';
import { capture, expect } from '../process.ts';
import { clientCredentials } from './client-security.ts';

/**
 * Connects to the first address of `bootstrap`. On a secured cluster, the socket uses TLS and is authenticated.
 */
export async function connectToBroker(bootstrap: string, localAddress?: string) {
  const [host, port] = bootstrap.split(',')[0]!.split(':');
  const socket = connect({ host, port: Number(port), noDelay: true, localAddress });
  await once(socket, 'connect');
  const credentials = clientCredentials();
  if (credentials === undefined) return socket;
  const tlsSocket = connectTls({ socket, host, ca: readFileSync(credentials.caFile) });
  await authenticate(tlsSocket, credentials);
  return tlsSocket;
}

/** Sends a SASL request, and returns its response as text. The SCRAM message, if there is one, is at its end. */
async function exchange(socket: Socket, request: Buffer) {
  socket.write(request);
  let frame = Buffer.alloc(0);
  for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
    frame = Buffer.concat([frame, chunk]);
    if (frame.length < 4 || frame.length < 4 + frame.readInt32BE()) continue;
    const errorCode = frame.readInt16BE(8);
    expect(errorCode === 0, `SASL authentication failed with error code ${errorCode}`);
    return frame.toString('latin1');
  }
  throw new Error('the broker closed the connection during SASL authentication');
}

/** The client's side of SCRAM-SHA-512 (RFC 5802). TLS has already authenticated the broker. */
async function authenticate(socket: Socket, { username, password }: { username: string; password: string }) {
  await exchange(socket, saslHandshakeRequest('SCRAM-SHA-512'));
  const clientFirst = `n=${username},r=${randomUUID()}`;
  const serverFirst = capture(/(r=.*)$/, await exchange(socket, saslAuthenticateRequest(`n,,${clientFirst}`)));
  const [nonce, salt, iterations] = serverFirst.split(',').map((attribute) => attribute.slice(2));
  const saltedPassword = pbkdf2Sync(password, Buffer.from(salt!, 'base64'), Number(iterations), 64, 'sha512');
  const clientKey = createHmac('sha512', saltedPassword).update('Client Key').digest();
  const storedKey = createHash('sha512').update(clientKey).digest();
  const clientFinal = `c=biws,r=${nonce}`;
  const signature = createHmac('sha512', storedKey).update(`${clientFirst},${serverFirst},${clientFinal}`).digest();
  const proof = Buffer.from(clientKey.map((byte, index) => byte ^ signature[index]!));
  await exchange(socket, saslAuthenticateRequest(`${clientFinal},p=${proof.toString('base64')}`));
}
