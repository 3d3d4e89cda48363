import type { RecordingZookeeperClient, RecordingSession } from '../recording-zookeeper-client.ts';

/** Znode data, versions and Stat fields. */
export async function sendRequests(server: RecordingZookeeperClient) {
  const a = await server.session('a');
  await a.request('create', '~/d', { data: 'first' });
  await a.request('getData', '~/d');
  await a.request('setData', '~/d', { data: 'second', version: 0 });
  await a.request('setData', '~/d', { data: 'third', version: 0 });
  await a.request('setData', '~/d', { data: 'third', version: 1 });
  await a.request('setData', '~/d', { data: 'third', version: -1 });
  await a.request('setData', '~/d', { data: 'fourth', version: -2 });
  await a.request('setData', '~/d', { data: 'same' });
  await a.request('setData', '~/d', { data: 'same' });
  await a.request('getData', '~/d');
  await a.request('setData', '~/d', { data: '' });
  await a.request('getData', '~/d');
  await a.request('setData', '~/d', { data: null });
  await a.request('getData', '~/d');
  await a.request('exists', '~/d');
  await a.request('create', '~/null', { data: null });
  await a.request('getData', '~/null');
  await a.request('create', '~/empty', { data: '' });
  await a.request('getData', '~/empty');
  await a.request('create', '~/large', { data: Buffer.alloc(1_000_000, 'l') });
  await a.request('exists', '~/large');
  await a.request('setData', '~/none');
  await parents(a);
}

/** How a parent changes when its children are created, updated and deleted. */
async function parents(a: RecordingSession) {
  const changes = [
    ['create', '~/p/a'],
    ['create', '~/p/a/b'],
    ['setData', '~/p/a'],
    ['setACL', '~/p/a'],
    ['delete', '~/p/a/b'],
    ['create', '~/p/c'],
    ['delete', '~/p/a'],
  ] as const;
  await a.request('create', '~/p');
  for (const [operation, path] of changes) {
    await a.request(operation, path);
    await a.request('exists', '~/p');
    await a.request('exists', '~/p/a');
  }
  await a.request('getAllChildrenNumber', '~/p');
  await a.request('getAllChildrenNumber', '~');
  await a.request('getChildren2', '~');
  // Pipelined: each request sees the effects of the earlier ones.
  const pending = [
    a.request('setData', '~/p'),
    a.request('getData', '~/p'),
    a.request('delete', '~/p/c'),
    a.request('getChildren', '~/p'),
  ];
  await Promise.all([...pending, a.request('delete', '~/p'), a.request('exists', '~/p')]);
}
