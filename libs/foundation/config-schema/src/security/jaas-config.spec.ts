import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { jaasUsers, parseJaasConfig, parseJaasFile } from './jaas-config';

/** Each line is a text and the options that `JaasContext.loadClientContext` of Kafka 4.4 returned, or null if it threw. */
const KAFKA = readFileSync(join(__dirname, '../../testdata/apache-kafka-4.4-jaas.txt'), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => JSON.parse(line) as [text: string, options: Record<string, string> | null]);

describe('parseJaasConfig', () => {
  it.each(KAFKA)('reads %j as Kafka does', (text, options) => {
    const parsed = parseJaasConfig(text);
    expect(parsed.ok ? Object.fromEntries(parsed.value.options) : null).toEqual(options);
  });

  it.each(['1=x', '@=x'])('rejects the option %s, which Kafka stores without a name', (option) => {
    expect(parseJaasConfig(`a.B required ${option};`).ok).toBe(false);
  });

  it('reports the position of an error and none of the text', () => {
    expect(parseJaasConfig('a.B required user_a=pass word;')).toMatchObject({
      error: { message: 'is not valid JAAS syntax: expected an equals sign at character 30' },
    });
  });
});

describe('jaasUsers', () => {
  it('returns the users that have a password and are not commented out', () => {
    const text = 'a.B required username="x" user_a="1" /* user_b="2" */ user_c="" // user_d="4"\n;';
    expect([...jaasUsers(text)]).toEqual([['a', '1']]);
  });
});

describe('parseJaasFile', () => {
  it('returns the login modules of each entry, whatever comments and quoted values contain', () => {
    const text = `// a comment };
      KafkaServer { a.Plain required user_a="};"; /* ; */ a.Scram required; };
      sasl_ssl.KafkaServer{a.Plain optional;};Client {};`;
    const parsed = parseJaasFile(text);
    expect(parsed.ok && Object.fromEntries(parsed.value)).toEqual({
      KafkaServer: ['a.Plain required user_a="};";', 'a.Scram required;'],
      'sasl_ssl.KafkaServer': ['a.Plain optional;'],
      Client: [],
    });
  });

  it.each([
    'A { b required p="secret" };',
    'A { b required p="secret"; }',
    'A b required p="secret";',
    ';',
    'A { ; };',
  ])('rejects %s without quoting it', (text) => {
    const parsed = parseJaasFile(text);
    expect(parsed.ok ? 'accepted' : parsed.error.message).toMatch(/^(?!.*secret).*at character \d+$/);
  });
});
