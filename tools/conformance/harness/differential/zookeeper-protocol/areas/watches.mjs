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
];
const watching = {
  data: (session) => session.ask('getData', '~/w', { watch: 1 }),
  exists: (session) => session.ask('exists', '~/w', { watch: 1 }),
  children: (session) => session.ask('getChildren', '~/w', { watch: 1 }),
  both: async (session) => {
    await session.ask('getData', '~/w', { watch: 1 });
    await session.ask('getChildren2', '~/w', { watch: 1 });
  },
};

export async function ask(server) {
  const a = await server.session('a');
  const watchers = Object.fromEntries(
    await Promise.all(Object.keys(watching).map(async (name) => [name, await server.session(name)])),
  );
  const persistent = await server.session('persistent');
  const recursive = await server.session('recursive');
  await persistent.ask('addWatch', '~/w', { mode: 0 });
  await recursive.ask('addWatch', '~/w', { mode: 1 });
  for (const [operation, path] of changes) {
    for (const [name, watch] of Object.entries(watching)) await watch(watchers[name]);
    await a.ask(operation, path);
    for (const session of [...Object.values(watchers), persistent, recursive]) await session.ask('ping');
  }
  await own(a);
  await removed(server, a);
}

/** A client that changes a znode that it watches gets the event before the response. */
async function own(a) {
  for (const path of ['~/o', '~/o/x']) {
    await a.ask('exists', path, { watch: 1 });
    await a.ask('exists', path, { watch: 1 });
    await a.ask('create', path);
    await a.ask('getData', path, { watch: 1 });
    await a.ask('getChildren', path, { watch: 1 });
  }
  await a.ask('setData', '~/o/x');
  await a.ask('setData', '~/o/x');
  await a.ask('addWatch', '~/o', { mode: 1 });
  await a.ask('addWatch', '~/o', { mode: 0 });
  await a.ask('create', '~/o/y');
  await a.ask('addWatch', '~/o', { mode: 1 });
  await a.ask('create', '~/o/z');
  const asked = [
    a.ask('setData', '~/o/x'),
    a.ask('getData', '~/o/x'),
    a.ask('delete', '~/o/x'),
    a.ask('exists', '~/o/x'),
  ];
  await Promise.all(asked);
}

async function removed(server, a) {
  const b = await server.session('b');
  await a.ask('create', '~/r');
  for (const mode of [0, 1, 2, -1]) await b.ask('addWatch', '~/r', { mode });
  await b.ask('addWatch', '~/none', { mode: 0 });
  for (const type of [0, 1, 2, 3, 4, 5, 6]) {
    await b.ask('getData', '~/r', { watch: 1 });
    await b.ask('getChildren', '~/r', { watch: 1 });
    await b.ask('addWatch', '~/r', { mode: 0 });
    await b.ask('checkWatches', '~/r', { type });
    await b.ask('removeWatches', '~/r', { type });
    await b.ask('checkWatches', '~/r', { type });
    await b.ask('removeWatches', '~/r', { type });
    await a.ask('setData', '~/r');
    await b.ask('ping');
  }
  await b.ask('removeWatches', '~/never', { type: 3 });
}
