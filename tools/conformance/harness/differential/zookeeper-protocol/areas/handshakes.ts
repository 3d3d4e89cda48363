import type { RecordingZookeeperClient, RecordingSession } from '../recording-zookeeper-client.ts';

const wrong = Buffer.alloc(16, 7);

/** How sessions are created, resumed and rejected. */
export async function sendRequests(server: RecordingZookeeperClient) {
  const a = await server.session('a');
  for (const timeoutMs of [-1, 0, 1, 3_999, 4_000, 4_001, 40_000, 40_001, 2 ** 31 - 1])
    await server.session(`${timeoutMs} ms`, { timeoutMs });
  for (const readOnly of [0, 1]) await server.session(`read-only ${readOnly}`, { readOnly });
  await server.session('protocol 1', { protocol: 1 });
  await server.session('an unknown zxid', { zxid: 2 ** 62 });
  await server.session('a zxid below 0', { zxid: -5 });
  await server.session('a short password', { password: Buffer.alloc(3) });
  await server.session('no password', { password: null });
  await server.session('an unknown id', { sessionId: 77, password: wrong });
  await server.session('an id below 0', { sessionId: -77, password: wrong });
  await takenUp(server, a);
  await stolen(server, a);
}

/** Resumes a session on another connection, and observes the previous connection. */
async function takenUp(server: RecordingZookeeperClient, a: RecordingSession) {
  const b = await server.session('b');
  const { sessionId, password } = b;
  await b.request('create', '~/b', { flags: 1 });
  await b.request('exists', '~/b', { watch: 1 });
  const moved = await server.session('b, moved', { sessionId, password, readOnly: 0 });
  await b.request('exists', '~/b');
  await moved.request('exists', '~/b');
  await moved.request('whoAmI');
  await a.request('setData', '~/b');
  await moved.request('ping');
  await server.session('b, with another timeout', { sessionId, password, timeoutMs: 10_000 });
  await a.request('exists', '~/b');
}

/** A client with a wrong password can neither resume nor affect a session. */
async function stolen(server: RecordingZookeeperClient, a: RecordingSession) {
  const c = await server.session('c');
  await c.request('create', '~/c', { flags: 1 });
  await server.session('c, with a wrong password', { sessionId: c.sessionId, password: wrong });
  await c.request('exists', '~/c');
  await a.request('exists', '~/c');
  await server.session('c, with its own', { sessionId: c.sessionId, password: c.password });
}
