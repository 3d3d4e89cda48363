// Persistent, sequential, ephemeral and protected znodes, with an open and a closed session.
import { deepStrictEqual, equal } from 'node:assert/strict';
import type { RequestBody } from '../../clients/zookeeper/operations.ts';
import { ZookeeperSession } from '../../clients/zookeeper/session.ts';
import { DAY_MS, type StoredCluster } from '../stored-cluster.ts';

const EPHEMERAL = 1;
const SEQUENTIAL = 2;
const NO_AUTH = -102;

async function connect({ cluster }: StoredCluster, resumed = {}) {
  const session = new ZookeeperSession(cluster.listener('zookeeper', 301, 'ZOOKEEPER'));
  const { sessionId, password } = await session.begin({ timeoutMs: DAY_MS, ...resumed });
  const request = async (operation: string, body: RequestBody = {}, error = 0) => {
    const response = await session.request(operation, body);
    equal(response.error, error, `${operation} ${body.path}`);
    return response;
  };
  return { sessionId, password, request, drop: () => session.drop() };
}

type Connection = Awaited<ReturnType<typeof connect>>;

const authenticate = ({ request }: Connection) => request('auth', { scheme: 'digest', auth: 'alice:secret' });

export async function write(stored: StoredCluster) {
  const closed = await connect(stored);
  await closed.request('create', { path: '/app', data: 'old' });
  await closed.request('create', { path: '/app/closed', flags: EPHEMERAL });
  await closed.request('closeSession');
  const open = await connect(stored);
  const steps = [
    ['setData', { path: '/app', data: 'new' }],
    ['create', { path: '/app/item-', flags: SEQUENTIAL }],
    ['create', { path: '/app/open', flags: EPHEMERAL }],
  ];
  await open.request('multi', { steps });
  await authenticate(open);
  await open.request('create', { path: '/secret', acl: [{ permissions: 31, scheme: 'auth', id: '' }] });
  open.drop();
  return { sessionId: `${open.sessionId}`, password: open.password!.toString('hex') };
}

export async function check(stored: StoredCluster, { sessionId, password }: Awaited<ReturnType<typeof write>>) {
  const resumed = await connect(stored, { sessionId: BigInt(sessionId), password: Buffer.from(password, 'hex') });
  equal(`${resumed.sessionId}`, sessionId);
  const { data, stat } = await resumed.request('getData', { path: '/app' });
  deepStrictEqual([`${data}`, stat!.version], ['new', 1]);
  const children = async ({ request }: Connection) => (await request('getChildren', { path: '/app' })).children!.sort();
  deepStrictEqual(await children(resumed), ['item-0000000001', 'open']);
  await resumed.request('getData', { path: '/secret' }, NO_AUTH);
  await authenticate(resumed);
  await resumed.request('getData', { path: '/secret' });
  await resumed.request('create', { path: '/app/item-', flags: SEQUENTIAL });
  await resumed.request('closeSession');
  const later = await connect(stored);
  deepStrictEqual(await children(later), ['item-0000000001', 'item-0000000003']);
  later.drop();
}
