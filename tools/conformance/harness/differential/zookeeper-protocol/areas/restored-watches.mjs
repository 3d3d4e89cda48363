/** The events that a reconnected client gets when it restores its watches from its last seen zxid. */
export async function ask(server) {
  const a = await server.session('a');
  for (const path of ['~/same', '~/changed', '~/gone', '~/parent', '~/parent/gone']) await a.ask('create', path);
  const { zxid } = await a.ask('create', '~/last');
  await a.ask('setData', '~/changed');
  await a.ask('delete', '~/gone');
  await a.ask('create', '~/new');
  await a.ask('delete', '~/parent/gone');
  await a.ask('create', '~/parent/new');
  const paths = ['~/same', '~/changed', '~/gone', '~/parent', '~/new', '~/never'];
  const none = { data: [], exist: [], child: [] };
  for (const kind of ['data', 'exist', 'child']) {
    const b = await server.session(kind);
    await b.ask('setWatches', { ...none, zxid, [kind]: paths });
    await b.ask('ping');
    await a.ask('setData', '~/same');
    await a.ask('create', '~/same/x');
    await a.ask('create', '~/never');
    await b.ask('ping');
    await a.ask('delete', '~/never');
    await a.ask('delete', '~/same/x');
    await b.ask('ping');
  }
  const c = await server.session('c');
  await c.ask('setWatches2', { ...none, zxid, persistent: ['~/changed', '~/gone'], recursive: ['~/parent', '~'] });
  await a.ask('setData', '~/changed');
  await a.ask('create', '~/gone');
  await a.ask('create', '~/parent/newer');
  await c.ask('ping');
  await c.ask('setWatches2', { data: paths, exist: paths, child: paths, persistent: [], recursive: [], zxid });
  await c.ask('setWatches', { data: null, exist: null, child: null, zxid });
  await c.ask('setWatches', { ...none, data: ['not a path'], zxid: 0 });
  await c.ask('ping');
}
