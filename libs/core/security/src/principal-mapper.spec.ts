import { principalMapper } from './principal-mapper';

describe('principalMapper', () => {
  it.each([
    ['', 'CN=a,O=b', 'User:CN=a,O=b'],
    ['RULE:^CN=(.*?),O=(.*)$/$1@$2/L,DEFAULT', 'CN=Ann,O=Shop', 'User:ann@shop'],
    ['RULE:^OU=(.*)$/$1/, RULE:(?i)cn=(.*)/$1/U', 'CN=ann', 'User:ANN'],
    ['RULE:CN=a\\/(.*)/$1\\/x/', 'CN=a/b', 'User:b/x'],
    ['RULE:CN=admin|CN=root/admin/', 'CN=admin2', undefined],
  ])('by "%s" makes of %s %s', (rules, subject, principal) => {
    const mapper = principalMapper(rules);
    expect(mapper.ok && mapper.value(subject)).toBe(principal);
  });

  it.each(['RULE:a/b', 'RULE:(/b/', 'DEFAULT,more', 'RULE:a/b/X'])('refuses %s', (rules) => {
    expect(principalMapper(rules)).toMatchObject({ error: { code: 'INVALID_CONFIG' } });
  });
});
