// The most expensive known request of each ZooKeeper opcode and four-letter word, within the default limits.
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { writeRequest } from '../clients/zookeeper/operations.ts';
import { ZookeeperSession } from '../clients/zookeeper/session.ts';
import { capture, expect, until } from '../process.ts';
import type { ExpensiveRequest, RequestOptions } from './expensive-request.ts';
import { times } from './times.ts';

/** An operation of a multi, and its fields. */
type Step = [operation: string, body: object];

/** Slightly less than `zookeeper.jute.maxbuffer`. */
const fullBytes = 1_048_000;
const EPHEMERAL = 1;
const longPath = '/a'.repeat(fullBytes / 2);
const deepPath = '/d'.repeat(199);
/** For the exceptions of docs/reference/request-costs.md: a full packet that takes about 100 ms, and a large transaction. */
const fullPacket = { allowedMs: 250 };
const transaction = { allowedMs: 250, tries: 1 };
const name = (index: number) => index.toString(36);
/** Only the last entry matches the client. */
const longAcl = times(1_000, (index) => ({
  permissions: 31,
  scheme: 'ip',
  id: index === 999 ? '127.0.0.0/8' : `10.0.${index >> 8}.${index & 255}/32`,
}));

/** Sends a request and checks the error code of its response, and of the last operation of a multi. */
async function send(session: ZookeeperSession, packet: Buffer, expectedError = 0) {
  const response = await session.exchange(packet, (bytes) => ({
    error: bytes.readInt32BE(12),
    isFailedMulti: packet.readInt32BE(4) === 14 && bytes.readInt32BE(16) === -1,
  }));
  expect(
    response.error === expectedError && !response.isFailedMulti,
    response.closed ? 'the connection was closed' : `error ${response.error}, or a failed multi`,
  );
}

const encode = (operation: string, body: Record<string, unknown> = {}) => writeRequest(operation, body, 1);
const multi = (count: number, step: (index: number) => Step) => encode('multi', { steps: times(count, step) });

/** A multi or multiRead that repeats one operation until the packet is full. */
function repeated(operation: string, step: Step) {
  const one = encode(operation, { steps: [step] });
  const header = one.subarray(0, 8);
  const body = one.subarray(8, -9);
  const end = one.subarray(-9);
  return Buffer.concat([header, Buffer.alloc(fullBytes - (fullBytes % body.length), body), end]);
}

/** The sessions, and the ways to send in them, that the groups of requests share. */
interface Target {
  address: string;
  client: ZookeeperSession;
  /** The session that owns 50,000 ephemeral znodes. */
  owner: ZookeeperSession;
  newSession: () => Promise<ZookeeperSession>;
  create: (path: string, more?: object) => Promise<void>;
  /** Creates a request of `client`. `error` is the expected error code. */
  entry: (
    api: string,
    request: string,
    packet: Buffer,
    options?: RequestOptions & { error?: number },
  ) => ExpensiveRequest;
}

/** The requests with one operation. */
function singleRequests({ client, owner, newSession, create, entry }: Target): ExpensiveRequest[] {
  const data = Buffer.alloc(1_000_000);
  const creation = (api: string, more = {}) => ({
    api,
    request: '1 MB, 1,000 ACL entries, depth 200',
    send: (_: unknown, attempt: number) =>
      send(client, encode(api, { path: `${deepPath}/${api}${attempt}`, data, acl: longAcl, ...more })),
  });
  const large = `${deepPath}/create0`;
  /** A change makes the shim sort the names again. */
  const changeChildren = (attempt: number) => create('/e/new', { flags: 2, data: `${attempt}` });
  const inNewSession = (api: string, request: string, packet: Buffer) => ({
    api,
    request,
    prepare: newSession,
    send: (session: ZookeeperSession) => send(session, packet),
  });
  return [
    creation('create'),
    creation('create2'),
    creation('createContainer', { flags: 4 }),
    creation('createTtl', { flags: 5, ttl: 600_000 }),
    entry('setData', '1 MB, 1,000 ACL entries, depth 200', encode('setData', { path: large, data })),
    entry('getData', '1 MB, 1,000 ACL entries, depth 200', encode('getData', { path: large })),
    entry('setAcl', '1,000 ACL entries', encode('setACL', { path: large, acl: longAcl })),
    entry('getAcl', '1,000 ACL entries', encode('getACL', { path: large })),
    entry('raiseSequence', 'path of 1 MiB', encode('raiseSequence', { path: longPath, counter: 1 }), { error: -102 }),
    entry('delete', 'path of 1 MiB', encode('delete', { path: longPath }), { error: -101 }),
    entry('exists', 'watch on a path of 1 MiB', encode('exists', { path: longPath, watch: 1 }), { error: -101 }),
    entry('addWatch', 'recursive, path of 1 MiB', encode('addWatch', { path: longPath, mode: 1 })),
    entry('checkWatches', 'path of 1 MiB', encode('checkWatches', { path: longPath, type: 3 })),
    entry('removeWatches', 'path of 1 MiB', encode('removeWatches', { path: longPath, type: 3 }), {
      prepare: () => send(client, encode('addWatch', { path: longPath, mode: 1 })),
    }),
    entry('sync', 'path of 1 MiB', encode('sync', { path: longPath })),
    entry('check', 'rejected outside a multi', encode('check', { path: longPath }), { error: -6 }),
    entry('reconfig', 'rejected', encode('reconfig', { joining: longPath, leaving: '', members: '', config: 0 }), {
      error: -123,
    }),
    entry('sasl', 'token of 1 MB, SASL disabled', encode('sasl', { token: data }), { error: -6 }),
    inNewSession('auth', 'password of 1 MiB', encode('auth', { scheme: 'digest', auth: `user:${longPath}` })),
    entry('ping', 'no parameters', encode('ping')),
    entry('whoAmI', 'no parameters', encode('whoAmI')),
    entry('getChildren', '50,000 children', encode('getChildren', { path: '/e' }), { prepare: changeChildren }),
    entry('getChildren2', '50,000 children', encode('getChildren2', { path: '/e' }), { prepare: changeChildren }),
    entry('getAllChildrenNumber', '50,000 descendants', encode('getAllChildrenNumber', { path: '/' })),
    {
      api: 'getEphemerals',
      request: '50,000 ephemeral znodes',
      send: () => send(owner, encode('getEphemerals', { path: '/' })),
    },
  ];
}

/** The requests with many operations. */
function multiRequests({ newSession, entry }: Target): ExpensiveRequest[] {
  const createAll = () => multi(18_000, (index) => ['create', { path: `/m/${name(index)}`, data: null }]);
  return [
    entry('multiRead', '65,000 getData of `/`', repeated('multiRead', ['getData', { path: '/' }]), fullPacket),
    entry(
      'multiRead',
      '65,000 getData, 1,000 ACL entries',
      repeated('multiRead', ['getData', { path: '/l' }]),
      fullPacket,
    ),
    entry('multi', '55,000 check, 1,000 ACL entries', repeated('multi', ['check', { path: '/l' }]), fullPacket),
    entry(
      'multi',
      '45,000 setData below a quota of 800 kB',
      repeated('multi', ['setData', { path: '/q', data: '' }]),
      transaction,
    ),
    entry(
      'multi',
      '2,200 create at depth 200',
      multi(2_200, () => ['create', { path: `${deepPath}/`, flags: 2 }]),
      transaction,
    ),
    entry('multi', '18,000 create', createAll(), transaction),
    entry(
      'multi',
      '18,000 delete',
      multi(18_000, (index) => ['delete', { path: `/m/${name(index)}` }]),
      transaction,
    ),
    entry('multi', '45,000 setData, 5 recursive watchers', repeated('multi', ['setData', { path: '/m', data: '' }]), {
      ...transaction,
      async prepare() {
        for (let count = 0; count < 5; count++)
          await send(await newSession(), encode('addWatch', { path: '/m', mode: 1 }));
      },
    }),
  ];
}

/** The requests that set, list and remove watches, and the other four-letter words. The last one closes `owner`. */
function watchRequests({ address, owner, newSession }: Target): ExpensiveRequest[] {
  const noWatches = { data: [], exist: [], child: [] };
  const manyPaths = (prefix: string) => times(100_000, (index) => `/${prefix}${name(index)}`);
  const setWatches = (api: string, request: string, body: object) => ({
    api,
    request,
    prepare: async () => ({ session: await newSession(), packet: encode(api, { ...noWatches, ...body }) }),
    send: ({ session, packet }: { session: ZookeeperSession; packet: Buffer }) => send(session, packet),
  });
  const [host, port] = address.split(':');
  const fourLetterWord = (command: string) => text(connect({ host: host!, port: Number(port) }).end(command));
  const watchCount = async () => Number(capture(/^zk_watch_count\t(\d+)$/m, await fourLetterWord('mntr')));
  const word = (api: string) => ({
    api,
    request: '300,000 watches, 50,000 ephemeral znodes',
    async send() {
      const response = await fourLetterWord(api);
      expect(response !== '' && !response.includes('whitelist.\n'), `the word was not executed: ${response}`);
    },
    ...(['dump', 'wchp', 'wchs'].includes(api) && { allowedMs: 250 }),
  });
  return [
    setWatches('setWatches', '200,000 watches on `/`', { child: times(200_000, () => '/') }),
    setWatches('setWatches', '100,000 missed events', { data: manyPaths('x') }),
    setWatches('setWatches', '100,000 new watches', { exist: manyPaths('x') }),
    setWatches('setWatches2', '100,000 persistent watches', { persistent: manyPaths('y'), recursive: [] }),
    setWatches('setWatches2', '100,000 recursive watches', { persistent: [], recursive: manyPaths('z') }),
    ...'conf cons dump envi isro mntr ruok srvr stat wchc wchp wchs'.split(' ').map(word),
    {
      api: 'closeSession',
      request: '200,000 watches',
      async prepare() {
        const session = await newSession();
        const others = await watchCount();
        for (const prefix of 'vw')
          await send(session, encode('setWatches', { ...noWatches, exist: manyPaths(prefix) }));
        return { session, others };
      },
      async send({ session, others }: { session: ZookeeperSession; others: number }) {
        await send(session, encode('closeSession'));
        await until('the watches to be removed', 30_000, async () => (await watchCount()) <= others);
      },
    },
    {
      api: 'closeSession',
      request: '50,000 ephemeral znodes',
      send: () => send(owner, encode('closeSession')),
      ...transaction,
    },
  ];
}

/** Creates a tree and returns the requests, which must be sent in order. `close` ends the connections. */
export async function zookeeperRequests(address: string) {
  const sessions: ZookeeperSession[] = [];
  async function newSession() {
    const session = new ZookeeperSession(address);
    sessions.push(session);
    await session.begin({ timeoutMs: 600_000 });
    return session;
  }
  const client = await newSession();
  const create = (path: string, more = {}) => send(client, encode('create', { path, ...more }));
  const entry = (
    api: string,
    request: string,
    packet: Buffer,
    { error = 0, ...more }: RequestOptions & { error?: number } = {},
  ) => ({
    api,
    request,
    send: () => send(client, packet, error),
    ...more,
  });

  for (const path of ['/e', '/m', '/q', '/zookeeper/quota/q']) await create(path);
  await create('/zookeeper/quota/q/zookeeper_limits', { data: 'count=1,'.repeat(100_000) });
  await create('/l', { acl: longAcl });
  await send(
    client,
    multi(199, (index) => ['create', { path: '/d'.repeat(index + 1) }]),
  );
  const owner = await newSession();
  for (let first = 0; first < 50_000; first += 10_000) {
    const step = (index: number): Step => ['create', { path: `/e/${name(first + index)}`, flags: EPHEMERAL }];
    await send(owner, multi(10_000, step));
  }

  const target = { address, client, owner, newSession, create, entry };
  const requests = [...singleRequests(target), ...multiRequests(target), ...watchRequests(target)];
  return { requests, close: () => sessions.forEach((session) => session.drop()) };
}
