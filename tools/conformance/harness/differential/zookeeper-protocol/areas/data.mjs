/** Znode data, versions and Stat fields. */
export async function ask(server) {
  const a = await server.session('a');
  await a.ask('create', '~/d', { data: 'first' });
  await a.ask('getData', '~/d');
  await a.ask('setData', '~/d', { data: 'second', version: 0 });
  await a.ask('setData', '~/d', { data: 'third', version: 0 });
  await a.ask('setData', '~/d', { data: 'third', version: 1 });
  await a.ask('setData', '~/d', { data: 'third', version: -1 });
  await a.ask('setData', '~/d', { data: 'fourth', version: -2 });
  await a.ask('setData', '~/d', { data: 'same' });
  await a.ask('setData', '~/d', { data: 'same' });
  await a.ask('getData', '~/d');
  await a.ask('setData', '~/d', { data: '' });
  await a.ask('getData', '~/d');
  await a.ask('setData', '~/d', { data: null });
  await a.ask('getData', '~/d');
  await a.ask('exists', '~/d');
  await a.ask('create', '~/null', { data: null });
  await a.ask('getData', '~/null');
  await a.ask('create', '~/empty', { data: '' });
  await a.ask('getData', '~/empty');
  await a.ask('create', '~/large', { data: Buffer.alloc(1_000_000, 'l') });
  await a.ask('exists', '~/large');
  await a.ask('setData', '~/none');
  await parents(a);
}

/** How a parent changes when its children are created, updated and deleted. */
async function parents(a) {
  const changes = [
    ['create', '~/p/a'],
    ['create', '~/p/a/b'],
    ['setData', '~/p/a'],
    ['setACL', '~/p/a'],
    ['delete', '~/p/a/b'],
    ['create', '~/p/c'],
    ['delete', '~/p/a'],
  ];
  await a.ask('create', '~/p');
  for (const [operation, path] of changes) {
    await a.ask(operation, path);
    await a.ask('exists', '~/p');
    await a.ask('exists', '~/p/a');
  }
  await a.ask('getAllChildrenNumber', '~/p');
  await a.ask('getAllChildrenNumber', '~');
  await a.ask('getChildren2', '~');
  // Pipelined: each request sees the effects of the earlier ones.
  const asked = [
    a.ask('setData', '~/p'),
    a.ask('getData', '~/p'),
    a.ask('delete', '~/p/c'),
    a.ask('getChildren', '~/p'),
  ];
  await Promise.all([...asked, a.ask('delete', '~/p'), a.ask('exists', '~/p')]);
}
