import type { RecordingZookeeperClient, RecordingSession } from '../recording-zookeeper-client.ts';

const above = '/zookeeper/quota';

/** Quotas of a subtree, which are stored as znodes. Hard limits are enforced, soft limits are not. */
export async function sendRequests(server: RecordingZookeeperClient) {
  const a = await server.session('a');
  await a.request('create', `${above}~`);
  await a.request('create', '~/q');
  await limit(a, '~/q', 'count=1,bytes=2=;byteHardLimit=20;countHardLimit=4');
  await a.request('create', '~/q/1');
  await a.request('create', '~/q/2', { data: 'eight by' });
  await a.request('getData', `${above}~/q/zookeeper_stats`);
  await a.request('create', '~/q/1/3', { data: null });
  await a.request('create', '~/q/1/4');
  await a.request('multi', { steps: [['create', { path: '~/q/5' }]] });
  await a.request('setData', '~/q/1', { data: 'nine byte' });
  await a.request('setData', '~/q/1', { data: 'one hundred bytes are too many' });
  await a.request('setData', '~/q/2', { data: 'less' });
  await a.request('delete', '~/q/1/3');
  await a.request('getData', `${above}~/q/zookeeper_stats`);
  await a.request('create', '~/q/1/4');
  await a.request('setData', `${above}~/q/zookeeper_limits`, {
    data: 'count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=-1',
  });
  await a.request('create', '~/q/6', { data: 'without any limit from now on' });
  await a.request('getChildren', `${above}~/q`);
  await a.request('delete', `${above}~/q/zookeeper_limits`);
  await a.request('create', '~/q/7');
  await odd(a);
}

async function limit(a: RecordingSession, path: string, text: string) {
  await a.request('create', `${above}${path}`);
  await a.request('create', `${above}${path}/zookeeper_limits`, { data: text });
  await a.request('create', `${above}${path}/zookeeper_stats`, { data: 'count=0,bytes=0' });
  await a.request('getData', `${above}${path}/zookeeper_stats`);
}

/** Incomplete and unparsable quotas. */
async function odd(a: RecordingSession) {
  const texts = { older: 'count=1,bytes=3', hard: 'countHardLimit=2', words: 'no limits at all', nothing: '' };
  for (const [name, text] of Object.entries(texts)) {
    await a.request('create', `~/${name}`);
    await limit(a, `~/${name}`, text);
    for (const child of ['1', '2']) await a.request('create', `~/${name}/${child}`, { data: 'four' });
    await a.request('getData', `${above}~/${name}/zookeeper_stats`);
  }
}
