/** Container and TTL znodes, which the server deletes once they have no children. */
export async function ask(server) {
  const a = await server.session('a');
  await a.ask('createContainer', '~/c', { flags: 4 });
  await a.ask('exists', '~/c');
  await a.ask('create', '~/c/x');
  await a.ask('exists', '~/c', { watch: 1 });
  await a.ask('delete', '~/c/x');
  await a.event();
  await a.ask('exists', '~/c');
  const ttls = [0, -1, 1, 2 ** 40 - 1, 2 ** 40, 100_000];
  for (const ttl of ttls) await a.ask('createTtl', `~/ttl${ttl}`, { flags: 5, ttl, data: 'long'.repeat(2) });
  await a.ask('createTtl', '~/t', { flags: 5, ttl: 500 });
  await a.ask('exists', '~/t', { watch: 1 });
  await a.event();
  await a.ask('exists', '~/t');
  await a.ask('createTtl', '~/s-', { flags: 6, ttl: 100_000 });
  await a.ask('create', '~/ttl100000/x');
  await a.ask('exists', '~/ttl100000');
  await a.ask('setData', '~/ttl100000');
  await a.ask('createTtl', '~/plain', { flags: 0, ttl: 5 });
  await a.ask('createTtl', '~/ephemeral', { flags: 1, ttl: 5 });
}
