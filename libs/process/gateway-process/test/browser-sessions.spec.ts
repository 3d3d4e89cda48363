import { generateKeyPairSync, sign } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { basic, CONNECT, passwordRecord, SASL, startGateway, type ConsoleGateway } from './console-gateway';
import { until } from './scripted-node';

const HOUR_MS = 3_600_000;
let gateway: ConsoleGateway;

async function start(...keys: string[]): Promise<void> {
  gateway = await startGateway([...SASL, ...keys]);
}
const postSession = (headers: Record<string, string>) => gateway.send('POST', '/session', { ...CONNECT, ...headers });
const principals = (sessions: readonly Record<string, string>[]) =>
  Promise.all(sessions.map((session) => gateway.whoAmI(session)));

afterEach(() => gateway.stop());

describe('signing in', () => {
  it('sets a cookie that authenticates a user without ACLs until it signs out', async () => {
    await start('authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer');
    const { status, headers } = await postSession(basic('alice'));
    const cookie = new RegExp(`^milena-session-${gateway.ports.http}=[\\w-]{43}; HttpOnly; SameSite=Strict; Secure$`);
    expect([status, headers['set-cookie']]).toEqual([204, [expect.stringMatching(cookie)]]);
    const session = await gateway.signIn(basic('alice'));
    const other = await gateway.signIn(basic('alice'));
    expect(await gateway.whoAmI({ ...session, cookie: `a=b; ${session.cookie}; c` })).toBe('User:alice');
    const signedOut = await gateway.send('DELETE', '/session', session);
    expect([signedOut.status, signedOut.headers['set-cookie']]).toEqual([
      204,
      [expect.stringMatching(/=;.*Max-Age=0/)],
    ]);
    expect(await principals([session, other])).toEqual(['unauthenticated', 'User:alice']);
    expect((await gateway.send('DELETE', '/session', session)).status).toBe(204);
  });

  it('audits and delays a wrong password, and opens no dialog in the browser', async () => {
    await start('connection.failed.authentication.delay.ms=400');
    const beganMs = performance.now();
    const { status, headers, text } = await postSession(basic('alice', 'wrong'));
    expect(performance.now() - beganMs).toBeGreaterThan(390);
    expect([status, JSON.parse(text)]).toMatchObject([401, { code: 'unauthenticated' }]);
    expect([headers['set-cookie'], headers['www-authenticate']]).toEqual([undefined, undefined]);
    expect(gateway.audited).toMatchObject([{ event: 'login failed', listener: 'HTTP', user: 'alice' }]);
  });

  it('needs credentials: a cookie cannot renew itself, and is replaced by the next sign-in', async () => {
    await start();
    const alice = await gateway.signIn(basic('alice'));
    expect((await postSession(alice)).status).toBe(401);
    expect(await gateway.whoAmI({ ...alice, ...basic('bob') })).toBe('User:bob');
    expect(await gateway.whoAmI({ ...alice, ...basic('alice', 'wrong') })).toBe('unauthenticated');
    const bob = await gateway.signIn({ ...alice, ...basic('bob') });
    expect(await principals([alice, bob])).toEqual(['unauthenticated', 'User:bob']);
  });

  it('names the cookie after the port in the browser, also if a proxy rewrites Host', async () => {
    await start();
    const proxied = { origin: 'https://kafka.example:8443', 'sec-fetch-site': 'same-origin' };
    const { cookie } = await gateway.signIn({ ...basic('alice'), ...proxied });
    expect(cookie).toMatch(/^milena-session-8443=/);
    // A gateway at another path prefix of the same proxy has a cookie of the same name.
    expect(await gateway.whoAmI({ ...CONNECT, ...proxied, cookie: `milena-session-8443=other; ${cookie}` })).toBe(
      'User:alice',
    );
  });

  it('rejects forged and malformed cookies', async () => {
    await start();
    const { cookie } = await gateway.signIn(basic('alice'));
    const [name] = cookie.split('=');
    const forged = [cookie.slice(0, -1), `${cookie}=`, `x${cookie}`, `${name}=`, `${name}=%ÿ"`, ';'.repeat(10_000)];
    const outcomes = await principals(forged.map((each) => ({ ...CONNECT, cookie: each })));
    expect(outcomes).toEqual(forged.map(() => 'unauthenticated'));
    expect(gateway.audited).toHaveLength(forged.length);
  });

  it('is rejected by a listener without SASL', async () => {
    gateway = await startGateway();
    expect((await postSession(basic('alice'))).text).toContain('does not use SASL');
  });
});

describe('a session ends', () => {
  it("when the user's password is set or deleted, and does not come back", async () => {
    await start();
    const original = await passwordRecord('alice');
    gateway.commit([original]);
    const sessions = await Promise.all(['alice', 'bob', 'carol'].map((user) => gateway.signIn(basic(user))));
    gateway.commit([
      await passwordRecord('alice', 'new'),
      { type: 'RemoveUserScramCredentialRecord', user: 'bob', mechanism: 'SCRAM-SHA-256' },
    ]);
    expect(await principals(sessions)).toEqual(['unauthenticated', 'unauthenticated', 'User:carol']);
    gateway.commit([original]);
    expect(await gateway.whoAmI(sessions[0]!)).toBe('unauthenticated');
  });

  it.each([
    [[], 8],
    [[`admin.session.lifetime.ms=${HOUR_MS}`, `connections.max.reauth.ms=${2 * HOUR_MS}`], 1],
    [[`connections.max.reauth.ms=${2 * HOUR_MS}`], 2],
    [[`listener.name.http.scram-sha-256.connections.max.reauth.ms=${3 * HOUR_MS}`], 3],
  ])('with %j after %d hours, even if it is in use', async (keys, hours) => {
    await start(...keys);
    const session = await gateway.signIn(basic('alice'));
    gateway.time.skippedMs = hours * HOUR_MS - 60_000;
    expect(await gateway.whoAmI(session)).toBe('User:alice');
    gateway.time.skippedMs = hours * HOUR_MS;
    expect(await gateway.whoAmI(session)).toBe('unauthenticated');
  });

  it('when its token expires', async () => {
    const { publicKey, privateKey } = generateKeyPairSync('ed25519');
    const directory = mkdtempSync(join(tmpdir(), 'milena-jwks-'));
    writeFileSync(join(directory, 'keys'), JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] }));
    await start(
      'sasl.enabled.mechanisms=OAUTHBEARER',
      `sasl.oauthbearer.jwks.endpoint.url=${pathToFileURL(join(directory, 'keys')).href}`,
      ...['expected.issuer=idp', 'expected.audience=milena', 'clock.skew.seconds=0'].map(
        (key) => `sasl.oauthbearer.${key}`,
      ),
    );
    const claims = { sub: 'dave', iss: 'idp', aud: 'milena', exp: Math.floor((Date.now() + HOUR_MS) / 1000) };
    const signed = [{ alg: 'EdDSA' }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.');
    const token = `${signed}.${sign(null, Buffer.from(signed), privateKey).toString('base64url')}`;
    const session = await gateway.signIn({ authorization: `Bearer ${token}` });
    rmSync(directory, { recursive: true });
    gateway.time.skippedMs = HOUR_MS - 60_000;
    expect(await gateway.whoAmI(session)).toBe('User:dave');
    gateway.time.skippedMs = HOUR_MS;
    expect(await gateway.whoAmI(session)).toBe('unauthenticated');
  });

  it('together with its open streams', async () => {
    await start();
    const session = await gateway.signIn(basic('alice'));
    const headers = { ...session, 'content-type': 'application/connect+json' };
    const stream = await gateway.open(
      'POST',
      '/milena.admin.v1.ClusterService/WatchClusterHealth',
      headers,
      '\0\0\0\0\x02{}',
    );
    expect(stream.headers['x-accel-buffering']).toBe('no');
    let text = '';
    stream.on('data', (chunk: Buffer) => (text += chunk.toString()));
    await until(() => text !== '');
    expect(text).not.toContain('"error"');
    await gateway.send('DELETE', '/session', session);
    await until(() => stream.readableEnded);
    expect(text).toContain('"code":"unauthenticated","message":"the session has ended; sign in again"');
  });
});

describe('at a limit', () => {
  it("a sign-in ends the user's own oldest session, and never that of another user", async () => {
    await start('admin.max.sessions.per.principal=2');
    const sessions = [];
    for (const user of ['bob', 'alice', 'alice', 'alice']) sessions.push(await gateway.signIn(basic(user)));
    expect(await principals(sessions)).toEqual(['User:bob', 'unauthenticated', 'User:alice', 'User:alice']);
  });

  it('a full gateway rejects a new user until a session has expired', async () => {
    await start('admin.max.sessions=2');
    const sessions = [];
    for (const user of ['bob', 'alice', 'alice']) sessions.push(await gateway.signIn(basic(user)));
    expect(await postSession(basic('carol'))).toMatchObject({
      status: 429,
      text: expect.stringContaining('admin.max.sessions'),
    });
    expect(await principals(sessions)).toEqual(['User:bob', 'unauthenticated', 'User:alice']);
    gateway.time.skippedMs = 8 * HOUR_MS;
    expect((await postSession(basic('carol'))).status).toBe(204);
  });
});
