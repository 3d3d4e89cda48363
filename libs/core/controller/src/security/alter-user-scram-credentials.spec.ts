import type { ScramCredential, ScramMechanism } from '@milena/metadata';
import { Scenario } from '../testing/scenario';
import { alterUserScramCredentials, type AlterUserScramCredentialsRequest } from './alter-user-scram-credentials';

const secret = Buffer.from('secret');
const credential = (user: string, iterations = 4096): ScramCredential => ({
  user,
  mechanism: 'SCRAM-SHA-256',
  iterations,
  salt: secret,
  storedKey: secret,
  serverKey: secret,
});
const removal = (user: string, mechanism: ScramMechanism = 'SCRAM-SHA-256') => ({ user, mechanism });

function alter(
  scenario: Scenario,
  change: Partial<Pick<AlterUserScramCredentialsRequest, 'deletions' | 'upsertions'>>,
) {
  const request = { principal: 'User:admin', deletions: [], upsertions: [], timeoutMs: 1000, ...change };
  const { users } = scenario.commit(alterUserScramCredentials(scenario.image, request));
  return Object.fromEntries(users.map(({ user, result }) => [user, result.ok ? 'NONE' : result.error.code]));
}

describe('alterUserScramCredentials', () => {
  it('sets, replaces and removes SCRAM credentials', () => {
    const scenario = new Scenario();
    expect(alter(scenario, { upsertions: [credential('alice'), credential('bob')] })).toEqual({
      alice: 'NONE',
      bob: 'NONE',
    });
    alter(scenario, { upsertions: [credential('alice', 8192)], deletions: [removal('bob')] });
    expect([...scenario.image.scramCredentials()]).toEqual([credential('alice', 8192)]);
  });

  it.each([
    ['an empty name', { upsertions: [credential('')] }, { '': 'UNACCEPTABLE_CREDENTIAL' }],
    ['too few iterations', { upsertions: [credential('a', 4095)] }, { a: 'UNACCEPTABLE_CREDENTIAL' }],
    ['so many that logins cost much', { upsertions: [credential('a', 16_385)] }, { a: 'UNACCEPTABLE_CREDENTIAL' }],
    ['to remove what is not there', { deletions: [removal('a')] }, { a: 'RESOURCE_NOT_FOUND' }],
    [
      'a user named twice, and no other user',
      { upsertions: [credential('a'), credential('b')], deletions: [removal('a')] },
      { a: 'DUPLICATE_RESOURCE', b: 'NONE' },
    ],
  ])('rejects %s', (_what, change, outcomes) => {
    expect(alter(new Scenario(), change)).toEqual(outcomes);
  });
});
