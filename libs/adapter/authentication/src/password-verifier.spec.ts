import { createDelta, emptyImage, type ScramCredential, type ScramMechanism } from '@milena/metadata';
import { deriveScramKeys, scramHashes } from '@milena/platform-node';
import { WRONG_PASSWORD } from '@milena/security';
import { PasswordVerifier } from './password-verifier';

function credentialOf(mechanism: ScramMechanism, password: string): ScramCredential {
  const salt = Buffer.from('salt');
  const iterations = 1;
  const keys = deriveScramKeys(mechanism, scramHashes(mechanism).salted(password, salt, iterations));
  return { user: 'alice', mechanism, salt, iterations, ...keys };
}

function imageWith(credentials: readonly ScramCredential[], base = emptyImage) {
  const delta = createDelta(base);
  for (const credential of credentials) delta.load({ type: 'UserScramCredentialRecord', ...credential });
  return delta.apply();
}

const image = imageWith([credentialOf('SCRAM-SHA-256', 'right')]);

describe('passwords', () => {
  let passwords: PasswordVerifier;
  beforeEach(() => (passwords = new PasswordVerifier()));
  const check = (password: string, host: string, configured?: string) =>
    passwords.check(image, { user: 'alice', password, remoteAddress: `${host}:1` }, configured);
  const flood = (host: string) => Array.from({ length: 32 }, () => check('wrong', host));

  it('are all rejected for a host whose queue is full, even a cached correct one', async () => {
    expect(await check('right', 'a')).toEqual({ user: 'alice' });
    const guesses = flood('a');
    for (const outcome of await Promise.all([check('right', 'a'), check('set', 'a', 'set'), check('wrong', 'a')]))
      expect(outcome).toMatchObject({ isBusy: true });
    for (const outcome of await Promise.all(guesses)) expect(outcome).toMatchObject({ rejection: WRONG_PASSWORD });
    expect(await check('right', 'a')).toEqual({ user: 'alice' });
  });

  it('are checked for a new host after at most one guess from each flooding host', async () => {
    let responded = 0;
    const guesses = [...'abcdefghij'].flatMap(flood).map((guess) => guess.then(() => (responded += 1)));
    expect(await check('right', 'newcomer')).toEqual({ user: 'alice' });
    expect(responded).toBe(10);
    await Promise.all(guesses);
  });
});

describe('after a password change', () => {
  const MECHANISMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
  const sent = (password: string) => ({ user: 'alice', password, remoteAddress: 'a:1' });

  it.each(MECHANISMS)('of only %s, the old password is rejected although it was cached', async (changed) => {
    const passwords = new PasswordVerifier();
    const before = imageWith(MECHANISMS.map((mechanism) => credentialOf(mechanism, 'old')));
    expect(await passwords.check(before, sent('old'), undefined)).toEqual({ user: 'alice' });
    const after = imageWith([credentialOf(changed, 'new')], before);
    expect(await passwords.check(after, sent('old'), undefined)).toMatchObject({ rejection: WRONG_PASSWORD });
    const complete = imageWith(
      MECHANISMS.map((mechanism) => credentialOf(mechanism, 'new')),
      after,
    );
    expect(await passwords.check(complete, sent('new'), undefined)).toEqual({ user: 'alice' });
  });

  it('in sasl.jaas.config, the password of a SCRAM credential is rejected', async () => {
    const passwords = new PasswordVerifier();
    expect(await passwords.check(image, sent('right'), 'new')).toMatchObject({ rejection: WRONG_PASSWORD });
    expect(await passwords.check(image, sent('new'), 'new')).toEqual({ user: 'alice' });
  });
});
