import type { RecordingZookeeperClient, RecordingSession } from '../recording-zookeeper-client.ts';
import type { Step } from '../request-name.ts';

/** Steps that succeed, on `~/m`. */
const fine: Step[] = [
  ['check', { path: '~/m' }],
  ['create', { path: '~/m/a' }],
  ['create2', { path: '~/m/a/s-', flags: 2 }],
  ['setData', { path: '~/m/a', data: 'new' }],
  ['delete', { path: '~/m/a/s-0000000000' }],
  ['delete', { path: '~/m/a' }],
];
const failing = {
  check: { path: '~/m', version: 5 },
  create: { path: '~/none/x' },
  delete: { path: '~' },
  setData: { path: '~/none' },
  createContainer: { path: '~/m/c', flags: 9 },
};

export async function sendRequests(server: RecordingZookeeperClient) {
  const a = await server.session('a');
  await a.request('create', '~/m');
  await a.request('multi', { steps: [] });
  await a.request('multi', { steps: fine });
  await a.request('exists', '~/m');
  for (let place = 0; place <= fine.length; place += 1)
    await a.request('multi', { steps: fine.toSpliced(place, 0, ['check', { path: '~/m', version: 5 }]) });
  for (const step of Object.entries(failing)) {
    await a.request('multi', { steps: [fine[1]!, step, fine[0]!] });
    await a.request('multi', { steps: [step, step] });
  }
  await a.request('getChildren2', '~/m');
  await kinds(a);
  await reads(a);
  await watched(server, a);
}

async function kinds(a: RecordingSession) {
  const steps: Step[] = [
    ['create', { path: '~/m/e', flags: 1 }],
    ['createContainer', { path: '~/m/c', flags: 4 }],
    ['createTtl', { path: '~/m/t', flags: 5, ttl: 100_000 }],
    ['create2', { path: '~/m/n-', flags: 2 }],
    ['create', { path: '~/m/n-', flags: 2 }],
    ['setData', { path: '~/m' }],
    ['setData', { path: '~/m', version: 1 }],
    ['create', { path: '~/m/c/x' }],
  ];
  await a.request('multi', { steps });
  for (const path of ['~/m', '~/m/e', '~/m/c', '~/m/t']) await a.request('getChildren2', path);
  await a.request('multi', { steps: [['create', { path: '~/m/e/x' }]] });
  await a.request('multi', { steps: [['create', { path: '~/m/.' }]] });
  await a.request('multi', { steps: [['create', { path: '~/m/z', acl: [] }]] });
  await a.request('multi', { steps: [['delete', { path: '~/m' }]] });
  await a.request('multi', { steps: [['getData', { path: '~/m' }]] });
  await a.request('multi', { steps: [['setACL', { path: '~/m' }]] });
}

async function reads(a: RecordingSession) {
  const steps: Step[] = [
    ['getData', { path: '~/m' }],
    ['getChildren', { path: '~/m' }],
    ['getData', { path: '~/none' }],
    ['getChildren', { path: '~/none' }],
    ['getData', { path: '~/m/e', watch: 1 }],
  ];
  await a.request('multiRead', { steps });
  await a.request('multiRead', { steps: [] });
  await a.request('multiRead', { steps: [['exists', { path: '~/m' }]] });
  await a.request('multiRead', { steps: [['create', { path: '~/m/late' }]] });
  await a.request('setData', '~/m/e');
}

/** Events of one multi come in the order of its steps. */
async function watched(server: RecordingZookeeperClient, a: RecordingSession) {
  const b = await server.session('b');
  for (const path of ['~/m', '~/m/e', '~/m/new']) await b.request('exists', path, { watch: 1 });
  for (const path of ['~/m', '~/m/c']) await b.request('getChildren', path, { watch: 1 });
  const steps: Step[] = [
    ['delete', { path: '~/m/c/x' }],
    ['create', { path: '~/m/new' }],
    ['setData', { path: '~/m/new' }],
    ['delete', { path: '~/m/e' }],
    ['setData', { path: '~/m' }],
  ];
  await a.request('multi', { steps: [...steps, ['check', { path: '~/none' }]] });
  await b.request('ping');
  await a.request('multi', { steps });
  await b.request('ping');
}
