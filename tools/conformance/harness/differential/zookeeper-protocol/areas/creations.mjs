const kinds = ['create', 'create2', 'createContainer', 'createTtl'];
const flags = [0, 1, 2, 3, 4, 5, 6, 7, 8, 15, 255, -1];

/** Every create operation with every flag, the names of sequential znodes, and the parent's counters. */
export async function ask(server) {
  const a = await server.session('a');
  for (const kind of kinds) {
    await a.ask('create', `~/${kind}`);
    for (const flag of flags) {
      const ttl = kind === 'createTtl' ? { ttl: 100_000 } : {};
      await a.ask(kind, `~/${kind}/f${flag}`, { flags: flag, ...ttl });
    }
    await a.ask('getChildren2', `~/${kind}`);
  }
  await sequences(a);
  await refused(a);
}

async function sequences(a) {
  await a.ask('create', '~/s');
  await a.ask('create', '~/s/n-', { flags: 2 });
  await a.ask('create', '~/s/n-', { flags: 2 });
  await a.ask('delete', '~/s/n-0000000000');
  await a.ask('delete', '~/s/n-0000000001');
  await a.ask('create', '~/s/n-', { flags: 2 });
  await a.ask('create', '~/s/plain');
  await a.ask('create', '~/s/other-', { flags: 3 });
  await a.ask('create', '~/s/', { flags: 2 });
  await a.ask('create2', '~/s/m-', { flags: 2 });
  await a.ask('setData', '~/s');
  await a.ask('create', '~/s/n-', { flags: 2 });
  await a.ask('create', '~/s/plain', { flags: 2 });
  await a.ask('create', '~/s/plain');
  await a.ask('create', '~/s/n-', { flags: 2 });
  await a.ask('getChildren2', '~/s');
  await a.ask('exists', '~/s');
  await a.ask('exists', '~/s/plain');
}

async function refused(a) {
  await a.ask('create', '~/none/x');
  await a.ask('create', '~/none/x-', { flags: 2 });
  await a.ask('create', '~/e', { flags: 1 });
  await a.ask('create', '~/e/x');
  await a.ask('create', '~/e/x-', { flags: 2 });
  await a.ask('create', '~/e');
  await a.ask('delete', '~/none');
  await a.ask('delete', '~/s');
  await a.ask('delete', '~/s', { version: 7 });
  await a.ask('delete', '~/e', { version: 7 });
  await a.ask('delete', '~/e', { version: 0 });
  await a.ask('delete', '~/e');
  await a.ask('exists', '~/e');
  await a.ask('delete', '~');
  await a.ask('delete', '/');
  await a.ask('delete', '/zookeeper');
  await a.ask('delete', '/zookeeper/quota');
  await a.ask('create', '/');
  await a.ask('create', '/zookeeper');
  await a.ask('deleteContainer', '~/s');
}
