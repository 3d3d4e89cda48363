import { shownFields } from './shown-fields';

it('shows UTF-8 bytes as text and omits passwords', () => {
  const changes = [
    { kind: 'data', path: '/a', data: Buffer.from('grüße') },
    { kind: 'data', path: '/b', data: Buffer.from([0xff, 0]) },
    { kind: 'data', path: '/c', data: undefined },
  ];
  expect(shownFields({ timeMs: 1, changes, password: Buffer.from('secret') })).toEqual({
    timeMs: 1,
    changes: [
      { kind: 'data', path: '/a', data: 'grüße' },
      { kind: 'data', path: '/b', data: { base64: '/wA=' } },
      { kind: 'data', path: '/c', data: undefined },
    ],
  });
});

it('omits the password and the private key of a mirror link', () => {
  const connection = { tls: { certificatePem: 'a', privateKeyPem: 'b' }, sasl: { username: 'c', password: 'd' } };
  expect(shownFields({ settings: { connection } })).toEqual({
    settings: { connection: { tls: { certificatePem: 'a' }, sasl: { username: 'c' } } },
  });
});
