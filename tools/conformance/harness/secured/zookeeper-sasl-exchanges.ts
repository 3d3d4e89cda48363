// Valid and invalid DIGEST-MD5 (RFC 2831) authentication exchanges with a ZooKeeper server.
import { hash } from 'node:crypto';
import { ZookeeperSession } from '../clients/zookeeper/session.ts';
import { capture } from '../process.ts';

/** Directives that replace the usual ones, and the password. */
type Changes = Partial<
  Record<'username' | 'realm' | 'nonce' | 'nc' | 'qop' | 'authzid' | 'digest-uri', string | undefined>
> & { password?: string | Buffer };

export const users = { ann: 'pencil', bob: 'two words', jo: 'grün', li: 'ключ' };

const md5 = (...parts: (string | Buffer)[]) =>
  hash('md5', Buffer.concat(parts.map((part) => Buffer.from(part))), 'buffer');
const hex = (...parts: (string | Buffer)[]) => md5(...parts).toString('hex');

/** The response to a challenge, and the `rspauth` that the server must return for it. */
function respond(challenge: string, { password = users.ann, ...changes }: Changes) {
  const usual = {
    charset: 'utf-8',
    username: 'ann',
    realm: 'zk-sasl-md5',
    nc: '00000001',
    cnonce: 'mine',
    qop: 'auth',
  };
  const fields: Record<string, string | undefined> = {
    ...usual,
    nonce: capture(/nonce="(.*?)"/, challenge),
    'digest-uri': 'zookeeper/zk-sasl-md5',
    ...changes,
  };
  const { username, realm, nonce, nc, cnonce, qop = 'auth', authzid, 'digest-uri': uri } = fields;
  const key = hex(md5(`${username}:${realm}:`, password), `:${nonce}:${cnonce}`, authzid ? `:${authzid}` : '');
  const proof = (method: string) => hex(`${key}:${nonce}:${nc}:${cnonce}:${qop}:${hex(`${method}:${uri}`)}`);
  const directives = Object.entries({ ...fields, response: proof('AUTHENTICATE') }).filter(
    ([, text]) => text !== undefined,
  );
  return { text: directives.map(([name, text]) => `${name}="${text}"`).join(','), rspauth: `rspauth=${proof('')}` };
}

/** Authenticates with `changes` applied to the directives and `spoil` applied to their text. */
async function logIn(session: ZookeeperSession, changes: Changes = {}, spoil = (text: string) => text) {
  const challenge = `${(await session.request('sasl', { token: Buffer.alloc(0) })).token}`;
  const { text, rspauth } = respond(challenge, changes);
  const { error, zxid, token } = await session.request('sasl', { token: Buffer.from(spoil(text)) });
  return { challenge: challenge.replace(/nonce=".*?"/, 'nonce'), error, zxid, isProven: `${token}` === rspauth };
}

const only = (scheme: string, id: string) => [{ permissions: 31, scheme, id }];
const trying = (changes: Changes, spoil?: (text: string) => string) => async (session: ZookeeperSession) => [
  await logIn(session, changes, spoil),
];

/** Scenarios that return the responses to compare. The result of a final `whoAmI`, or the disconnect, is appended. */
const scenarios: Record<string, (session: ZookeeperSession) => Promise<unknown[]>> = {
  'a login, and znodes for the user alone': async (session) => [
    await logIn(session),
    await session.request('create', { path: '/named', acl: only('sasl', 'ann') }),
    await session.request('create', { path: '/own', acl: only('auth', '') }),
    await session.request('create', { path: '/of-bob', acl: only('sasl', 'bob') }),
    (await session.request('getACL', { path: '/own' })).acl,
    (await session.request('getData', { path: '/named' })).error,
    (await session.request('getData', { path: '/of-bob' })).error,
  ],
  'another user': async (session) => [
    await logIn(session, { username: 'bob', password: users.bob }),
    (await session.request('getData', { path: '/own' })).error,
    (await session.request('getData', { path: '/of-bob' })).error,
  ],
  'a read without a login': async (session) => [await session.request('getData', { path: '/named' })],
  'a write without a login': async (session) => [await session.request('create', { path: '/open' })],
  'a ping without a login': async (session) => [await session.request('ping')],
  'a digest is no login': async (session) => [await session.request('auth', { scheme: 'digest', auth: 'ann:pencil' })],
  'half a login': async (session) => [(await session.request('sasl', { token: Buffer.from('noise') })).error],
  'sasl in an auth packet': async (session) => [
    await logIn(session),
    await session.request('auth', { scheme: 'sasl', auth: 'bob' }),
  ],
  'as oneself': trying({ authzid: 'ann' }),
  'a password in ISO 8859-1': trying({ username: 'jo', password: Buffer.from(users.jo, 'latin1') }),
  'that password in UTF-8': trying({ username: 'jo', password: users.jo }),
  'a password that is only in UTF-8': trying({ username: 'li', password: users.li }),
  'without qop': trying({ qop: undefined }),
  'with spaces': trying({}, (text) => text.replaceAll(',', ' , ')),
  'a wrong password': trying({ password: 'pen' }),
  'nobody, without a password': trying({ username: 'eve', password: '' }),
  'another nonce': trying({ nonce: 'old' }),
  'a second use of the nonce': trying({ nc: '00000002' }),
  'another realm': trying({ realm: 'elsewhere' }),
  'another service': trying({ 'digest-uri': 'imap/zk-sasl-md5' }),
  'with encryption': trying({ qop: 'auth-conf' }),
  'two names': trying({}, (text) => `username="bob",${text}`),
  'cut short': trying({}, (text) => text.slice(0, 40)),
  nothing: trying({}, () => ''),
};

/** Zxids differ between servers, so only whether one is 0 is compared. */
const comparable = (response: unknown) =>
  typeof response !== 'object' || response === null || !('zxid' in response) || response.zxid === undefined
    ? response
    : { ...response, zxid: Number(response.zxid) === 0, rest: undefined };

/** Runs every scenario against the server at `address` and returns the responses by scenario. */
export async function runSaslExchanges(address: string) {
  const results: Record<string, unknown> = {};
  for (const [name, scenario] of Object.entries(scenarios)) {
    const session = new ZookeeperSession(address);
    await session.begin();
    const responses = [...(await scenario(session)), await session.request('whoAmI')];
    results[name] = JSON.parse(JSON.stringify(responses.map(comparable), inOrder));
    session.drop();
  }
  return results;
}

/** Sorts the identities of a connection, whose order ZooKeeper does not guarantee. */
const inOrder = (key: string, value: unknown) =>
  key === 'identities' && Array.isArray(value) ? value.map((each: unknown) => JSON.stringify(each)).sort() : value;
