import { createHash } from 'node:crypto';

const digestOf = (credentials) =>
  `${credentials.split(':')[0]}:${createHash('sha1').update(credentials).digest('base64')}`;
const entry = (permissions, scheme, id) => ({ permissions, scheme, id });
const anyone = (permissions) => [entry(permissions, 'world', 'anyone')];
const ann = 'ann:secret';

/** The ACLs to try, by description. */
const lists = {
  empty: [],
  null: null,
  digest: [entry(31, 'digest', digestOf(ann))],
  'a digest that is none': [entry(31, 'digest', 'ann')],
  'a digest with three parts': [entry(31, 'digest', 'a:b:c')],
  auth: [entry(31, 'auth', '')],
  'auth with an id': [entry(3, 'auth', 'whoever')],
  address: [entry(31, 'ip', '127.0.0.1')],
  'a range': [entry(31, 'ip', '127.0.0.0/8')],
  'another range': [entry(31, 'ip', '10.0.0.0/8')],
  'a range too long': [entry(31, 'ip', '127.0.0.1/33')],
  'no address': [entry(31, 'ip', 'localhost')],
  IPv6: [entry(31, 'ip', '::1')],
  'an IPv6 range': [entry(31, 'ip', 'fe80::/10')],
  nobody: [entry(31, 'world', 'nobody')],
  'no permission': anyone(0),
  'too many permissions': anyone(63),
  'permissions below 0': anyone(-1),
  'an unknown scheme': [entry(31, 'unknown', 'x')],
  'no scheme': [entry(31, '', '')],
  twice: [...anyone(1), ...anyone(1)],
  'twice, differently': [...anyone(1), ...anyone(2)],
  'one of two wrong': [...anyone(31), entry(31, 'world', 'nobody')],
  x509: [entry(31, 'x509', 'CN=ann')],
  sasl: [entry(31, 'sasl', 'ann')],
  super: [entry(31, 'super', 'ann')],
};

export async function ask(server) {
  const a = await server.session('a');
  const b = await server.session('b');
  await a.ask('whoAmI');
  await a.ask('auth', { scheme: 'digest', auth: ann });
  await a.ask('whoAmI');
  for (const [what, acl] of Object.entries(lists))
    for (const [name, session] of Object.entries({ a, b })) {
      const path = `~/${what} by ${name}`;
      await session.ask('create', path, { acl });
      await a.ask('getACL', path);
      await b.ask('getACL', path);
    }
  await permissions(a, b);
  await changes(a, b);
  await identities(server, b);
}

/** What each single permission allows on a znode and its children. */
async function permissions(a, b) {
  for (const permission of [1, 2, 4, 8, 16]) {
    const path = `~/only${permission}`;
    await a.ask('create', path);
    await a.ask('create', `${path}/child`);
    await a.ask('setACL', path, { acl: [...anyone(permission), entry(31, 'digest', digestOf(ann))] });
    for (const operation of [
      'getData',
      'getChildren',
      'getChildren2',
      'exists',
      'getACL',
      'setData',
      'getAllChildrenNumber',
    ])
      await b.ask(operation, path);
    await b.ask('create', `${path}/new`);
    await b.ask('delete', `${path}/child`);
    await b.ask('multi', { steps: [['check', { path }]] });
    await b.ask('multiRead', {
      steps: [
        ['getData', { path }],
        ['getChildren', { path }],
      ],
    });
    await b.ask('setACL', path, { acl: anyone(permission) });
    await b.ask('delete', path);
  }
}

async function changes(a, b) {
  await a.ask('create', '~/v');
  await a.ask('setACL', '~/v', { acl: anyone(31), version: 0 });
  await a.ask('setACL', '~/v', { acl: anyone(31), version: 0 });
  await a.ask('setACL', '~/v', { acl: anyone(17), version: 1 });
  await a.ask('setACL', '~/v', { acl: [] });
  await a.ask('setACL', '~/none');
  await b.ask('setData', '~/v');
  // A client without READ permission gets no watch events.
  await a.ask('create', '~/hidden');
  await b.ask('exists', '~/hidden', { watch: 1 });
  await a.ask('setACL', '~/hidden', { acl: [entry(31, 'digest', digestOf(ann))] });
  await a.ask('setData', '~/hidden');
  await b.ask('ping');
  await b.ask('exists', '~/hidden');
  await b.ask('exists', '~/hidden/none');
  await a.ask('delete', '~/hidden');
  await b.ask('ping');
}

/** Adding further identities to a connection, valid and invalid. */
async function identities(server, b) {
  await b.ask('auth', { scheme: 'digest', auth: 'bob:1' });
  await b.ask('auth', { scheme: 'digest', auth: 'bob:2' });
  await b.ask('auth', { scheme: 'digest', auth: 'bob:2' });
  await b.ask('whoAmI');
  await b.ask('create', '~/bobs', { acl: [entry(31, 'auth', '')] });
  await b.ask('getACL', '~/bobs');
  for (const [scheme, auth] of Object.entries({
    unknown: 'x',
    world: 'anyone',
    ip: '10.0.0.1',
    '': '',
    digest: 'nobody',
  })) {
    const session = await server.session(`with ${scheme || 'no'}`);
    await session.ask('auth', { scheme, auth });
    await session.ask('whoAmI');
  }
}
