import type { RecordingZookeeperClient } from '../recording-zookeeper-client.ts';

/** Container and TTL znodes, which the server deletes once they have no children. */
export async function sendRequests(server: RecordingZookeeperClient) {
  const a = await server.session('a');
  await a.request('createContainer', '~/c', { flags: 4 });
  await a.request('exists', '~/c');
  await a.request('create', '~/c/x');
  await a.request('exists', '~/c', { watch: 1 });
  await a.request('delete', '~/c/x');
  await a.event();
  await a.request('exists', '~/c');
  const ttls = [0, -1, 1, 2 ** 40 - 1, 2 ** 40, 100_000];
  for (const ttl of ttls) await a.request('createTtl', `~/ttl${ttl}`, { flags: 5, ttl, data: 'long'.repeat(2) });
  await a.request('createTtl', '~/t', { flags: 5, ttl: 500 });
  await a.request('exists', '~/t', { watch: 1 });
  await a.event();
  await a.request('exists', '~/t');
  await a.request('createTtl', '~/s-', { flags: 6, ttl: 100_000 });
  await a.request('create', '~/ttl100000/x');
  await a.request('exists', '~/ttl100000');
  await a.request('setData', '~/ttl100000');
  await a.request('createTtl', '~/plain', { flags: 0, ttl: 5 });
  await a.request('createTtl', '~/ephemeral', { flags: 1, ttl: 5 });
}
