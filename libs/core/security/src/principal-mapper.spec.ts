import { principalMapper } from './principal-mapper';

describe('principalMapper', () => {
  it.each([
    ['DEFAULT', 'CN=a,O=b', 'User:CN=a,O=b'],
    ['RULE:^CN=(.*?),O=(.*)$/$1@$2/L,DEFAULT', 'CN=Ann,O=Shop', 'User:ann@shop'],
    ['RULE:^OU=(.*)$/$1/, RULE:(?i)cn=(.*)/$1/U', 'CN=ann', 'User:ANN'],
    ['RULE:CN=a\\/(.*)/$1\\/x/', 'CN=a/b', 'User:b/x'],
    ['RULE:CN=admin|CN=root/admin/', 'CN=admin2', undefined],
  ])('with the rules "%s" maps %s to %s', (rules, subject, principal) => {
    const mapper = principalMapper(rules);
    expect(mapper.ok && mapper.value(subject)).toBe(principal);
  });

  // The expected names are those of SslPrincipalMapper in Kafka 4.4.
  it.each([
    ['', 'CN=a', undefined],
    ['DEFAULT', 'CN=a\nb', 'CN=a\nb'],
    ['RULE:CN=(\\p{Alnum}+)/$1/', 'CN=ann1', 'ann1'],
    ['RULE:CN=(\\p{Alnum}+)/$1/', 'CN=é', undefined],
    ['RULE:CN=(\\p{L}+)\\P{Alpha}/$1/', 'CN=é한1', 'é한'],
    ['RULE:\\ACN=\\Qa.b\\E\\z/x/', 'CN=a.b', 'x'],
    ['RULE:CN=(?i)kafka/x/', 'CN=KAFKA', 'x'],
    ['RULE:(?i)CN=[a-z]afka/x/', 'CN=\u212aafka', undefined],
    ['RULE:(?i)CN=é/x/', 'CN=É', undefined],
    ['RULE:(?i:cn)=a/x/', 'CN=A', undefined],
    ['RULE:CN=a\\sb/x/', 'CN=a\u00a0b', undefined],
    ['RULE:CN=(.*)/$1/', 'CN=a\u0085b', undefined],
    ['RULE:(?s)CN=(.*)/$1/', 'CN=a\nb', 'a\nb'],
    ['RULE:CN=(.)/$1/', 'CN=😀', '😀'],
    ['RULE:CN=([\\w-.]+)/$1/', 'CN=a-b.c', 'a-b.c'],
    ['RULE:CN=(?<user>.*)/${user}\\$/', 'CN=ann', 'ann$'],
    ['RULE:(.)(.)(.)(.)(.)(.)(.)(.)(.)(.)/$10-$11-$0/', 'CN=abcdefg', 'g-C1-CN=abcdefg'],
    ['RULE:^CN=([^,]*)(?:,OU=(.*))?$/$1@$2/', 'CN=ann', 'ann@'],
    ['RULE:CN=(.*?)/$1/', 'CN=ann', 'ann'],
    ['RULE:CN=(.*?),.*?/$1/', 'CN=ann,O=b', 'annO=b'],
    ['RULE:CN=admin|CN=admin2/root/', 'CN=admin2', 'root2'],
    ['RULE:.*/guest/', 'CN=ann', 'guestguest'],
  ])('applies %j to %j as Java does', (rules, subject, name) => {
    const mapper = principalMapper(rules);
    expect(mapper.ok && mapper.value(subject)).toBe(name && `User:${name}`);
  });

  it('rejects a subject that ends in a line terminator, before which $ matches in Java only', () => {
    const mapper = principalMapper('RULE:^CN=([^,]*?)$/$1/,DEFAULT');
    expect(mapper.ok && mapper.value('CN=ann\n')).toBeUndefined();
  });

  it.each([
    ...['(?=a)a', '(?<!a)b', '(?>a)', '(a)\\1', 'a*+', 'a**', '\\bCN', 'a\\Z', '\\h', '\\v', '(?x)a', '(?iu)a'],
    ...['[a-z&&b]', '[a[b]]', '[[:alpha:]]', '[]a]', '[a-\\d]', '[b-a]', '\\p{IsLatin}', '(?i)\\p{Lu}', '\\ud83d'],
    ...['a{,2}', 'a{01}', 'a{1001}', '(a*)*', '(?:(a)b)*', '^*', 'a)', '(?<a>a)(?<a>b)'],
  ])('rejects the pattern %s, and names the rule', (pattern) => {
    expect(principalMapper(`DEFAULT,RULE:${pattern}/x/`)).toMatchObject({
      error: { code: 'INVALID_CONFIG', message: expect.stringContaining(`RULE:${pattern}/x/`) as string },
    });
  });

  it.each(['$2', '\\$2', '$', '$x', '${other}'])('rejects the replacement %s', (replacement) => {
    expect(principalMapper(`RULE:(?<user>.*)/${replacement}/`)).toMatchObject({ error: { code: 'INVALID_CONFIG' } });
  });

  it.each(['RULE:a/b', 'RULE:(/b/', 'DEFAULT,more', 'RULE:a/b/X'])('rejects %s', (rules) => {
    expect(principalMapper(rules)).toMatchObject({ error: { code: 'INVALID_CONFIG' } });
  });
});
