import type { RecordingSession, RecordingZookeeperClient } from '../recording-zookeeper-client.ts';

/** Changes that trigger watches. */
const changes = [
  ['create', '~/w'],
  ['setData', '~/w'],
  ['setACL', '~/w'],
  ['create', '~/w/c'],
  ['setData', '~/w/c'],
  ['create', '~/w/c/d'],
  ['delete', '~/w/c/d'],
  ['delete', '~/w/c'],
  ['delete', '~/w'],
] as const;
const watching = {
  data: (session: RecordingSession) => session.request('getData', '~/w', { watch: 1 }),
  exists: (session: RecordingSession) => session.request('exists', '~/w', { watch: 1 }),
  children: (session: RecordingSession) => session.request('getChildren', '~/w', { watch: 1 }),
  both: async (session: RecordingSession) => {
    await session.request('getData', '~/w', { watch: 1 });
    await session.request('getChildren2', '~/w', { watch: 1 });
  },
};

export async function sendRequests(server: RecordingZookeeperClient) {
  const a = await server.session('a');
  const watchers = Object.fromEntries(
    await Promise.all(Object.keys(watching).map(async (name) => [name, await server.session(name)] as const)),
  );
  const persistent = await server.session('persistent');
  const recursive = await server.session('recursive');
  await persistent.request('addWatch', '~/w', { mode: 0 });
  await recursive.request('addWatch', '~/w', { mode: 1 });
  for (const [operation, path] of changes) {
    for (const [name, watch] of Object.entries(watching)) await watch(watchers[name]!);
    await a.request(operation, path);
    for (const session of [...Object.values(watchers), persistent, recursive]) await session.request('ping');
  }
  await own(a);
  await removed(server, a);
}

/** A client that changes a znode that it watches gets the event before the response. */
async function own(a: RecordingSession) {
  for (const path of ['~/o', '~/o/x']) {
    await a.request('exists', path, { watch: 1 });
    await a.request('exists', path, { watch: 1 });
    await a.request('create', path);
    await a.request('getData', path, { watch: 1 });
    await a.request('getChildren', path, { watch: 1 });
  }
  await a.request('setData', '~/o/x');
  await a.request('setData', '~/o/x');
  await a.request('addWatch', '~/o', { mode: 1 });
  await a.request('addWatch', '~/o', { mode: 0 });
  await a.request('create', '~/o/y');
  await a.request('addWatch', '~/o', { mode: 1 });
  await a.request('create', '~/o/z');
  const pending = [
    a.request('setData', '~/o/x'),
    a.request('getData', '~/o/x'),
    a.request('delete', '~/o/x'),
    a.request('exists', '~/o/x'),
  ];
  await Promise.all(pending);
}

async function removed(server: RecordingZookeeperClient, a: RecordingSession) {
  const b = await server.session('b');
  await a.request('create', '~/r');
  for (const mode of [0, 1, 2, -1]) await b.request('addWatch', '~/r', { mode });
  await b.request('addWatch', '~/none', { mode: 0 });
  for (const type of [0, 1, 2, 3, 4, 5, 6]) {
    await b.request('getData', '~/r', { watch: 1 });
    await b.request('getChildren', '~/r', { watch: 1 });
    await b.request('addWatch', '~/r', { mode: 0 });
    await b.request('checkWatches', '~/r', { type });
    await b.request('removeWatches', '~/r', { type });
    await b.request('checkWatches', '~/r', { type });
    await b.request('removeWatches', '~/r', { type });
    await a.request('setData', '~/r');
    await b.request('ping');
  }
  await b.request('removeWatches', '~/never', { type: 3 });
}
