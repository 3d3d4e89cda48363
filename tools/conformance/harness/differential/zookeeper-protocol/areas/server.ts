import type { RecordingZookeeperClient, RecordingSession } from '../recording-zookeeper-client.ts';
import type { RequestBody } from '../request-name.ts';

const words = 'conf cons crst dirs dump envi gtmk hash isro mntr ruok srst srvr stat stmk wchc wchp wchs'.split(' ');
const known = ['isro', 'ruok'];
/** Four-letter words of which only the names of the output lines are compared. */
const named = { srvr: /^[A-Z][\w ]*(?=:)/gm, stat: /^[A-Z][\w ]*(?=:)/gm };

/** The initial znodes and the four-letter words. */
export async function sendRequests(server: RecordingZookeeperClient) {
  const a = await server.session('a');
  for (const path of ['/zookeeper', '/zookeeper/config']) {
    await a.request('getChildren', path);
    await a.request('getACL', path);
  }
  await a.request('setData', '/zookeeper/config');
  await a.request('sync', '~');
  await a.request('sync', '/');
  await reconfig(a);
  await a.request('sasl', { token: Buffer.alloc(0) });
  await a.request('whoAmI');
  for (const word of words.filter((each) => known.includes(each))) await server.word(word);
  for (const [word, names] of Object.entries(named)) await server.word(word, (response) => response.match(names));
  await withoutSession(server);
  await a.request('closeSession');
}

/** Operations that a client may not send, alone or at all. Each has its own session, which the server may close. */
async function withoutSession(server: RecordingZookeeperClient) {
  const bodies = { check: {}, 'check of no znode': { path: '~/none' }, 'check of a version': { version: 7 } };
  for (const [name, body] of Object.entries(bodies)) await (await server.session(name)).request('check', '~', body);
  const exists: RequestBody = { steps: [['exists', { path: '~' }]] };
  for (const operation of ['multi', 'multiRead']) await (await server.session(operation)).request(operation, exists);
}

async function reconfig(a: RecordingSession) {
  const nothing = { joining: null, leaving: null, members: null, config: -1 };
  await a.request('reconfig', nothing);
  await a.request('reconfig', { ...nothing, joining: 'server.9=127.0.0.1:1:2;3' });
  await a.request('reconfig', { ...nothing, leaving: '1' });
}
