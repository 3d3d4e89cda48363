// An OAuth token issuer on loopback. Serves its JWKS at /keys, and a token for any client ID at /token.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';

import { exportJWK, generateKeyPair, SignJWT, type GenerateKeyPairResult, type JWTPayload } from 'jose';
import { expect } from '../process.ts';
import type { Properties } from '../properties.ts';

const alg = 'RS256';
const audience = 'milena';

export async function startIssuer() {
  const issued: string[] = [];
  let pair: GenerateKeyPairResult & { kid: string };
  const rotate = async () => void (pair = { ...(await generateKeyPair(alg)), kid: randomUUID() });
  await rotate();

  async function token(sub: string, claims: JWTPayload = {}): Promise<string> {
    const iat = Math.floor(Date.now() / 1000);
    const payload = { sub, iat, exp: iat + 3_600, iss: url, aud: audience, ...claims };
    issued.push(await new SignJWT(payload).setProtectedHeader({ alg, kid: pair.kid }).sign(pair.privateKey));
    return issued.at(-1)!;
  }

  async function respondTo({ url: path, headers }: IncomingMessage) {
    if (path === '/keys') return { keys: [{ ...(await exportJWK(pair.publicKey)), kid: pair.kid, alg }] };
    return { access_token: await token(atob(headers.authorization!.split(' ')[1]!).split(':')[0]!) };
  }

  async function serve(request: IncomingMessage, response: ServerResponse) {
    response.setHeader('content-type', 'application/json').end(JSON.stringify(await respondTo(request)));
  }

  const server = createServer((request, response) => void serve(request, response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = server.address();
  expect(typeof address === 'object' && address !== null, 'the issuer has no port');
  const url = `http://127.0.0.1:${address.port}`;
  const keys = {
    'sasl.oauthbearer.jwks.endpoint.url': `${url}/keys`,
    'sasl.oauthbearer.expected.issuer': url,
    'sasl.oauthbearer.expected.audience': audience,
  } satisfies Properties;
  return { url, keys, token, issued, rotate, stop: () => server.close().closeAllConnections() };
}

export type Issuer = Awaited<ReturnType<typeof startIssuer>>;
