import type { RecordingZookeeperClient } from '../recording-zookeeper-client.ts';

/** The events that a reconnected client gets when it restores its watches from its last seen zxid. */
export async function sendRequests(server: RecordingZookeeperClient) {
  const a = await server.session('a');
  for (const path of ['~/same', '~/changed', '~/gone', '~/parent', '~/parent/gone']) await a.request('create', path);
  const { zxid } = await a.request('create', '~/last');
  await a.request('setData', '~/changed');
  await a.request('delete', '~/gone');
  await a.request('create', '~/new');
  await a.request('delete', '~/parent/gone');
  await a.request('create', '~/parent/new');
  const paths = ['~/same', '~/changed', '~/gone', '~/parent', '~/new', '~/never'];
  const none = { data: [], exist: [], child: [] };
  for (const kind of ['data', 'exist', 'child']) {
    const b = await server.session(kind);
    await b.request('setWatches', { ...none, zxid, [kind]: paths });
    await b.request('ping');
    await a.request('setData', '~/same');
    await a.request('create', '~/same/x');
    await a.request('create', '~/never');
    await b.request('ping');
    await a.request('delete', '~/never');
    await a.request('delete', '~/same/x');
    await b.request('ping');
  }
  const c = await server.session('c');
  await c.request('setWatches2', { ...none, zxid, persistent: ['~/changed', '~/gone'], recursive: ['~/parent', '~'] });
  await a.request('setData', '~/changed');
  await a.request('create', '~/gone');
  await a.request('create', '~/parent/newer');
  await c.request('ping');
  await c.request('setWatches2', { data: paths, exist: paths, child: paths, persistent: [], recursive: [], zxid });
  await c.request('setWatches', { data: null, exist: null, child: null, zxid });
  await c.request('setWatches', { ...none, data: ['not a path'], zxid: 0 });
  await c.request('ping');
}
