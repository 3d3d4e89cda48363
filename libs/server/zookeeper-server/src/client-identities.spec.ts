import { firstIdentities } from './client-identities';

it.each([
  ['10.0.0.1:5000', '10.0.0.1'],
  ['[fd00::1]:5000', 'fd00::1'],
])('gives a client at %s the ip identity %s, which an ACL can match', (remoteAddress, user) => {
  expect(firstIdentities({ remoteAddress }, '')).toEqual([{ scheme: 'ip', user }]);
});
