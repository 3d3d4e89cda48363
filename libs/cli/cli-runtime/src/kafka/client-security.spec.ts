import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clientSecurity } from './client-security';

const directory = mkdtempSync(join(tmpdir(), 'milena-client-'));
afterAll(() => rmSync(directory, { recursive: true }));

function read(...lines: readonly string[]) {
  const commandConfig = join(directory, 'client.properties');
  writeFileSync(commandConfig, ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=PLAIN', ...lines].join('\n'));
  return clientSecurity({ commandConfig });
}

const jaas = (options: string) => `sasl.jaas.config=PlainLoginModule required username="ann" ${options};`;

describe('--command-config', () => {
  it('ignores an option in a JAAS comment', () => {
    expect(read(jaas('password="new" /* password="old" */')).sasl?.password).toBe('new');
  });

  it('resolves the variables of config providers', () => {
    const { sasl } = read(
      'config.providers=env',
      'config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider',
      jaas('password="${env:NODE_ENV}"'),
    );
    expect(sasl?.password).toBe(process.env['NODE_ENV']);
  });

  it.each([
    [jaas('password="${env:PASSWORD}"'), /sasl.jaas.config: .*config.providers/],
    [jaas('password=123'), /sasl.jaas.config: .*JAAS/],
    ['ssl.engine.factory.class=com.example.Fips', /ssl.engine.factory.class/],
    ['ssl.cipher.suites=HIGH:!aNULL', /ssl.cipher.suites/],
    ['security.protocl=SASL_SSL', /security.protocl/],
  ])('rejects %s', (line, message) => expect(() => read(jaas('password="a"'), line)).toThrow(message));
});
