const shortTimeoutMs = 4_000;

/** Ephemeral znodes when their session is closed, disconnected and resumed, or expired. */
export async function ask(server) {
  const a = await server.session('a');
  const b = await server.session('b');
  for (const path of ['~/p', '~/p/q']) await a.ask('create', path);
  for (const path of ['~/e1', '~/p/e2', '~/p/q/e3']) await b.ask('create2', path, { flags: 1 });
  await b.ask('create2', '~/p/s-', { flags: 3 });
  await a.ask('create2', '~/mine', { flags: 1 });
  for (const path of ['~', '~/p', '~/p/q/e3', '/', '~/none', '']) {
    await a.ask('getEphemerals', path);
    await b.ask('getEphemerals', path);
  }
  await a.ask('setData', '~/e1');
  await a.ask('delete', '~/p/e2');
  await b.ask('getEphemerals', '~');
  // One event per session, because the deletion order of a session's znodes is unspecified.
  const parent = await server.session('parent');
  await a.ask('exists', '~/e1', { watch: 1 });
  await parent.ask('getChildren', '~/p', { watch: 1 });
  await b.ask('closeSession');
  for (const session of [a, parent]) await session.ask('ping');
  await a.ask('exists', '~/e1');
  await a.ask('exists', '~/p');
  await a.ask('getChildren2', '~/p/q');
  await b.ask('exists', '~');
  await resumed(server, a);
  await closing(server, a);
  await expired(server, a);
}

/** Closes a session with requests in flight: those before the close are applied, those after it are not. */
async function closing(server, a) {
  const f = await server.session('f');
  const answers = [f.ask('create', '~/early', { flags: 1 }), f.ask('closeSession')];
  f.send('create', '~/late', { flags: 1 });
  await Promise.all(answers);
  for (const path of ['~/early', '~/late']) await a.ask('exists', path);
}

async function resumed(server, a) {
  const c = await server.session('c');
  await c.ask('create', '~/c', { flags: 1 });
  c.drop();
  const { sessionId, password } = c;
  const again = await server.session('c again', { sessionId, password });
  await again.ask('getEphemerals', '~');
  await a.ask('exists', '~/c');
  await again.ask('closeSession');
  await a.ask('exists', '~/c');
  await server.session('c after its end', { sessionId, password });
}

async function expired(server, a) {
  const d = await server.session('d', { timeoutMs: shortTimeoutMs });
  await d.ask('create', '~/d', { flags: 1 });
  await a.ask('exists', '~/d', { watch: 1 });
  await a.event();
  await a.ask('exists', '~/d');
  await d.ask('exists', '~');
  await server.session('d after its end', { sessionId: d.sessionId, password: d.password });
}
