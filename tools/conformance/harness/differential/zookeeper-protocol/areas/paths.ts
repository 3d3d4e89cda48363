import type { RecordingZookeeperClient } from '../recording-zookeeper-client.ts';

/** Last parts of paths, by what is wrong or odd about them. */
const names = {
  'a dot': '.',
  'two dots': '..',
  'a dot first': '.x',
  'three dots': '...',
  'a dot between': 'x/./y',
  'two slashes': 'x//y',
  'a slash last': 'x/',
  'only a slash': '',
  'a space': 'x y',
  'a zero': 'x\0y',
  'a control character': 'x\u0001',
  'a tab': 'x\ty',
  delete: 'x\u007f',
  'a C1 control character': 'x\u009f',
  'a no-break space': 'x\u00a0',
  'a private character': 'x\uf8ff',
  'a private character, first': '\ue000',
  'a character after those': 'x\uf900',
  'a special': 'x\ufff0',
  'a replacement character': 'x\ufffd',
  Hangul: '한국',
  'beyond 16 bits': 'x😀',
  '300 characters': 'n'.repeat(300),
};

export async function sendRequests(server: RecordingZookeeperClient) {
  const a = await server.session('a');
  for (const [what, name] of Object.entries(names)) {
    await a.request('create', `~/${name}`, { data: what });
    await a.request('exists', `~/${name}`);
    await a.request('create', `~/${name}`, { flags: 2, data: what });
  }
  for (const path of ['', 'x', 'x/y', '//x', '/zookeeper/config/', null]) {
    for (const operation of ['create', 'exists', 'getData', 'getChildren', 'getACL', 'setData', 'delete', 'sync'])
      await a.request(operation, { path });
  }
  for (const operation of ['getData', 'getChildren2', 'getACL', 'setData', 'setACL', 'getAllChildrenNumber', 'sync'])
    for (const path of ['~/none', '~/', '~//', '~/none/']) await a.request(operation, path);
  await a.request('getChildren', '~');
}
