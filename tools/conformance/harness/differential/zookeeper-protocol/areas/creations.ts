import type { RecordingZookeeperClient, RecordingSession } from '../recording-zookeeper-client.ts';

const kinds = ['create', 'create2', 'createContainer', 'createTtl'];
const flags = [0, 1, 2, 3, 4, 5, 6, 7, 8, 15, 255, -1];

/** Every create operation with every flag, the names of sequential znodes, and the parent's counters. */
export async function sendRequests(server: RecordingZookeeperClient) {
  const a = await server.session('a');
  for (const kind of kinds) {
    await a.request('create', `~/${kind}`);
    for (const flag of flags) {
      const ttl = kind === 'createTtl' ? { ttl: 100_000 } : {};
      await a.request(kind, `~/${kind}/f${flag}`, { flags: flag, ...ttl });
    }
    await a.request('getChildren2', `~/${kind}`);
  }
  await sequences(a);
  await invalidRequests(a);
}

async function sequences(a: RecordingSession) {
  await a.request('create', '~/s');
  await a.request('create', '~/s/n-', { flags: 2 });
  await a.request('create', '~/s/n-', { flags: 2 });
  await a.request('delete', '~/s/n-0000000000');
  await a.request('delete', '~/s/n-0000000001');
  await a.request('create', '~/s/n-', { flags: 2 });
  await a.request('create', '~/s/plain');
  await a.request('create', '~/s/other-', { flags: 3 });
  await a.request('create', '~/s/', { flags: 2 });
  await a.request('create2', '~/s/m-', { flags: 2 });
  await a.request('setData', '~/s');
  await a.request('create', '~/s/n-', { flags: 2 });
  await a.request('create', '~/s/plain', { flags: 2 });
  await a.request('create', '~/s/plain');
  await a.request('create', '~/s/n-', { flags: 2 });
  await a.request('getChildren2', '~/s');
  await a.request('exists', '~/s');
  await a.request('exists', '~/s/plain');
}

async function invalidRequests(a: RecordingSession) {
  await a.request('create', '~/none/x');
  await a.request('create', '~/none/x-', { flags: 2 });
  await a.request('create', '~/e', { flags: 1 });
  await a.request('create', '~/e/x');
  await a.request('create', '~/e/x-', { flags: 2 });
  await a.request('create', '~/e');
  await a.request('delete', '~/none');
  await a.request('delete', '~/s');
  await a.request('delete', '~/s', { version: 7 });
  await a.request('delete', '~/e', { version: 7 });
  await a.request('delete', '~/e', { version: 0 });
  await a.request('delete', '~/e');
  await a.request('exists', '~/e');
  await a.request('delete', '~');
  await a.request('delete', '/');
  await a.request('delete', '/zookeeper');
  await a.request('delete', '/zookeeper/quota');
  await a.request('create', '/');
  await a.request('create', '/zookeeper');
  await a.request('deleteContainer', '~/s');
}
