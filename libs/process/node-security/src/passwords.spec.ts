import type { MetadataImage, ScramCredential } from '@milena/metadata';
import { deriveScramKeys, scramHashes } from '@milena/platform-node';
import { WRONG_PASSWORD } from '@milena/security';
import { Passwords } from './passwords';

const [mechanism, salt, iterations] = ['SCRAM-SHA-256', Buffer.from('salt'), 1] as const;
const keys = deriveScramKeys(mechanism, scramHashes(mechanism).salted('right', salt, iterations));
const credential: ScramCredential = { user: 'alice', mechanism, salt, iterations, ...keys };
const image = { scramCredential: () => credential } as unknown as MetadataImage;

describe('passwords', () => {
  let passwords: Passwords;
  beforeEach(() => (passwords = new Passwords()));
  const check = (password: string, host: string, configured?: string) =>
    passwords.check(image, { user: 'alice', password, remoteAddress: `${host}:1` }, configured);
  const flood = (host: string) => Array.from({ length: 32 }, () => check('wrong', host));

  it('tell nothing to an address that has too many waiting, not even of one that is known', async () => {
    expect(await check('right', 'a')).toEqual({ user: 'alice' });
    const guesses = flood('a');
    for (const outcome of await Promise.all([check('right', 'a'), check('set', 'a', 'set'), check('wrong', 'a')]))
      expect(outcome).toMatchObject({ isBusy: true });
    for (const outcome of await Promise.all(guesses)) expect(outcome).toMatchObject({ refusal: WRONG_PASSWORD });
    expect(await check('right', 'a')).toEqual({ user: 'alice' });
  });

  it('are checked for a newcomer after one guess of each address that floods', async () => {
    let answered = 0;
    const guesses = [...'abcdefghij'].flatMap(flood).map((guess) => guess.then(() => (answered += 1)));
    expect(await check('right', 'newcomer')).toEqual({ user: 'alice' });
    expect(answered).toBe(10);
    await Promise.all(guesses);
  });
});
