import { digestServer } from './digest-md5';
import { AUTHORIZATION_ID_MISMATCH } from './sasl-step';

/** Returns the result of an authentication with these extra directives, on a server that accepts every digest. */
function authenticate(more: string) {
  const step = digestServer({ md5: (bytes) => bytes, isSame: () => true, nonce: 'n', passwordOf: () => 'pencil' });
  step('');
  return step(
    `username=ann,realm=zk-sasl-md5,nonce=n,nc=00000001,cnonce=c,digest-uri=zookeeper/zk-sasl-md5,response=r${more}`,
  );
}

it('DIGEST-MD5 accepts an authorization id only if it equals the authenticated user', () => {
  expect(authenticate(',authzid=ann')).toMatchObject({ proven: { user: 'ann' } });
  expect(authenticate(',authzid=bob')).toEqual({ rejection: AUTHORIZATION_ID_MISMATCH, claimed: 'ann' });
});
