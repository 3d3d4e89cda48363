const words = 'conf cons crst dirs dump envi gtmk hash isro mntr ruok srst srvr stat stmk wchc wchp wchs'.split(' ');
const known = ['isro', 'ruok'];
/** Four-letter words of which only the names of the output lines are compared. */
const named = { srvr: /^[A-Z][\w ]*(?=:)/gm, stat: /^[A-Z][\w ]*(?=:)/gm };

/** The initial znodes and the four-letter words. */
export async function ask(server) {
  const a = await server.session('a');
  for (const path of ['/zookeeper', '/zookeeper/config']) {
    await a.ask('getChildren', path);
    await a.ask('getACL', path);
  }
  await a.ask('setData', '/zookeeper/config');
  await a.ask('sync', '~');
  await a.ask('sync', '/');
  await reconfig(a);
  await a.ask('sasl', { token: Buffer.alloc(0) });
  await a.ask('whoAmI');
  for (const word of words.filter((each) => known.includes(each))) await server.word(word);
  for (const [word, names] of Object.entries(named)) await server.word(word, (answer) => answer.match(names));
  await forNobody(server);
  await a.ask('closeSession');
}

/** Operations that a client may not send, alone or at all. Each has its own session, which the server may close. */
async function forNobody(server) {
  const asked = { check: {}, 'check of no znode': { path: '~/none' }, 'check of a version': { version: 7 } };
  for (const [name, body] of Object.entries(asked)) await (await server.session(name)).ask('check', '~', body);
  const exists = { steps: [['exists', { path: '~' }]] };
  for (const operation of ['multi', 'multiRead']) await (await server.session(operation)).ask(operation, exists);
}

async function reconfig(a) {
  const nothing = { joining: null, leaving: null, members: null, config: -1 };
  await a.ask('reconfig', nothing);
  await a.ask('reconfig', { ...nothing, joining: 'server.9=127.0.0.1:1:2;3' });
  await a.ask('reconfig', { ...nothing, leaving: '1' });
}
