import type { RecordingZookeeperClient, RecordingSession } from '../recording-zookeeper-client.ts';

const shortTimeoutMs = 4_000;

/** Ephemeral znodes when their session is closed, disconnected and resumed, or expired. */
export async function sendRequests(server: RecordingZookeeperClient) {
  const a = await server.session('a');
  const b = await server.session('b');
  for (const path of ['~/p', '~/p/q']) await a.request('create', path);
  for (const path of ['~/e1', '~/p/e2', '~/p/q/e3']) await b.request('create2', path, { flags: 1 });
  await b.request('create2', '~/p/s-', { flags: 3 });
  await a.request('create2', '~/mine', { flags: 1 });
  for (const path of ['~', '~/p', '~/p/q/e3', '/', '~/none', '']) {
    await a.request('getEphemerals', path);
    await b.request('getEphemerals', path);
  }
  await a.request('setData', '~/e1');
  await a.request('delete', '~/p/e2');
  await b.request('getEphemerals', '~');
  // One event per session, because the deletion order of a session's znodes is unspecified.
  const parent = await server.session('parent');
  await a.request('exists', '~/e1', { watch: 1 });
  await parent.request('getChildren', '~/p', { watch: 1 });
  await b.request('closeSession');
  for (const session of [a, parent]) await session.request('ping');
  await a.request('exists', '~/e1');
  await a.request('exists', '~/p');
  await a.request('getChildren2', '~/p/q');
  await b.request('exists', '~');
  await resumed(server, a);
  await closing(server, a);
  await expired(server, a);
}

/** Closes a session with requests in flight: those before the close are applied, those after it are not. */
async function closing(server: RecordingZookeeperClient, a: RecordingSession) {
  const f = await server.session('f');
  const responses = [f.request('create', '~/early', { flags: 1 }), f.request('closeSession')];
  f.send('create', '~/late', { flags: 1 });
  await Promise.all(responses);
  for (const path of ['~/early', '~/late']) await a.request('exists', path);
}

async function resumed(server: RecordingZookeeperClient, a: RecordingSession) {
  const c = await server.session('c');
  await c.request('create', '~/c', { flags: 1 });
  c.drop();
  const { sessionId, password } = c;
  const again = await server.session('c again', { sessionId, password });
  await again.request('getEphemerals', '~');
  await a.request('exists', '~/c');
  await again.request('closeSession');
  await a.request('exists', '~/c');
  await server.session('c after its end', { sessionId, password });
}

async function expired(server: RecordingZookeeperClient, a: RecordingSession) {
  const d = await server.session('d', { timeoutMs: shortTimeoutMs });
  await d.request('create', '~/d', { flags: 1 });
  await a.request('exists', '~/d', { watch: 1 });
  await a.event();
  await a.request('exists', '~/d');
  await d.request('exists', '~');
  await server.session('d after its end', { sessionId: d.sessionId, password: d.password });
}
