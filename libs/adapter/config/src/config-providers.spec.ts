import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describeBrokerConfigEntries, describeGroupConfigEntries } from '@milena/config-schema';
import { loadConfig } from './load-config';

const PACKAGE = 'org.apache.kafka.common.config.provider';
const KEYS = {
  'process.roles': 'broker',
  'node.id': '1',
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.bootstrap.servers': 'localhost:9093',
};
const PROVIDERS = {
  'config.providers': 'env,file,dir',
  'config.providers.env.class': `${PACKAGE}.EnvVarConfigProvider`,
  'config.providers.file.class': `${PACKAGE}.FileConfigProvider`,
  'config.providers.dir.class': `${PACKAGE}.DirectoryConfigProvider`,
};
const PASSWORD = 'ssl.key.password';

const root = mkdtempSync(join(tmpdir(), 'milena-providers-'));
const allowed = join(root, 'secrets');
const other = join(root, 'secrets-other');
beforeAll(() => {
  for (const directory of [allowed, other]) {
    mkdirSync(directory);
    writeFileSync(join(directory, 'a.properties'), '# comment\nkey=old\nkey = s3cret\n');
    writeFileSync(join(directory, 'password'), 's3cret\n');
  }
  writeFileSync(join(allowed, 'large'), Buffer.alloc(2 ** 20 + 1));
  symlinkSync(other, join(allowed, 'link'));
});
afterAll(() => rmSync(root, { recursive: true }));

function load(keys: Record<string, string>, environment: Record<string, string> = {}) {
  const overrides = Object.entries({ ...KEYS, ...keys }).map((entry) => entry.join('='));
  return loadConfig({ environment: { SECRET: 's3cret', ...environment }, hostname: 'h', overrides });
}

function configOf(keys: Record<string, string>, environment?: Record<string, string>) {
  const loaded = load({ ...PROVIDERS, ...keys }, environment);
  if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
  return loaded.config;
}

function problemsOf(keys: Record<string, string>, environment?: Record<string, string>): string {
  const loaded = load(keys, environment);
  return loaded.ok ? '' : loaded.problems.join('\n');
}

describe('config providers', () => {
  const restricted = {
    'config.providers.env.param.allowlist.pattern': 'SEC.*',
    'config.providers.file.param.allowed.paths': allowed,
    'config.providers.dir.param.allowed.paths': allowed,
  };

  it.each([
    ['env', '${env:SECRET}'],
    ['file', `\${file:${allowed}/a.properties:key}`],
    ['directory', `\${dir:${allowed}:password}`],
  ])('resolve a variable of the %s provider', (_, variable) => {
    for (const parameters of [{}, restricted])
      expect(configOf({ ...parameters, [PASSWORD]: variable }).server.text(PASSWORD)).toBe('s3cret');
  });

  it('are configured by environment variables, and resolve a part of a listener key', () => {
    const loaded = load(
      {},
      {
        KAFKA_CONFIG_PROVIDERS: 'env',
        KAFKA_CONFIG_PROVIDERS_ENV_CLASS: `${PACKAGE}.EnvVarConfigProvider`,
        KAFKA_SASL_PASSWORD: '$&',
        KAFKA_LISTENER_NAME_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG:
          'PlainLoginModule required user_a="${env:SECRET}" user_b="${env:KAFKA_SASL_PASSWORD}";',
        KAFKA_JMX_OPTS: '${sys:not.a.kafka.key}',
      },
    );
    expect(loaded.ok && loaded.config.security('PLAINTEXT').keys('PLAIN').text('sasl.jaas.config')).toBe(
      'PlainLoginModule required user_a="s3cret" user_b="$&";',
    );
  });

  it('resolve neither a resolved value nor an overridden one', () => {
    const environment = { NESTED: '${env:SECRET}', KAFKA_SSL_KEY_PASSWORD: '${env:MISSING}' };
    expect(configOf({ [PASSWORD]: '${env:NESTED}' }, environment).server.text(PASSWORD)).toBe('${env:SECRET}');
  });

  it('fail startup on a variable without a provider, and do not print a possible password', () => {
    const problems = problemsOf({ [PASSWORD]: 'a${s3cret:b}' });
    expect(problems).toMatch(/ssl.key.password: .*not in config.providers/);
    expect(problems).not.toContain('s3cret');
  });

  it.each([
    ['${env:SECOND}', /no such environment variable/],
    ['${env:NOT_SECRET}', /allowlist.pattern/],
    ['${env:/path:SECRET}', /takes no path/],
    ['${file:key}', /needs a path/],
    ['${file:ROOT/secrets/a.properties:other}', /no such key/],
    ['${file:ROOT/secrets/missing:key}', /ENOENT/],
    ['${file:ROOT/secrets:key}', /not a regular file/],
    ['${file:ROOT/secrets-other/a.properties:key}', /allowed.paths/],
    ['${file:ROOT/secrets/../secrets-other/a.properties:key}', /allowed.paths/],
    ['${file:ROOT/secrets/link/a.properties:key}', /allowed.paths/],
    ['${dir:ROOT/secrets/link:password}', /allowed.paths/],
    ['${dir:ROOT/secrets:../secrets-other/password}', /file name/],
    ['${dir:ROOT/secrets:large}', /larger than/],
  ])('fail startup on %s', (variable, reason) => {
    const keys = { ...PROVIDERS, ...restricted, [PASSWORD]: variable.replace('ROOT', root) };
    const problems = problemsOf(keys, { NOT_SECRET: 'x' });
    expect(problems).toContain(`${PASSWORD}: cannot resolve`);
    expect(problems).toMatch(reason);
  });

  it.each([
    ['config.providers', 'env,file,dir,vault'],
    ['config.providers.env.class', 'com.example.Vault'],
    ['config.providers.env.param.allowlist.pattern', '('],
    ['config.providers.env.param.allowed.paths', '/'],
    ['config.providers.file.param.allowed.path', '/'],
    ['config.providers.fiel.param.allowed.paths', '/'],
    ['config.providers.file.param.allowed.paths', '.'],
    ['config.providers.file.param.allowed.paths', '/no/such/directory'],
  ])('fail startup on %s=%s', (key, text) => {
    expect(problemsOf({ ...PROVIDERS, [key]: text })).toContain(`--set: ${key}`);
  });

  it.each(['num.partitions', 'listeners', 'sasl.jaas.config', 'listener.name.plaintext.ssl.client.auth'])(
    'keep the resolved value out of an error about %s',
    (key) => {
      const problems = problemsOf({ ...PROVIDERS, [key]: '${env:SECRET}' });
      expect(problems).toContain(`${key}: `);
      expect(problems).not.toMatch(/s3cret/i);
    },
  );

  it('keep a resolved text out of DescribeConfigs', () => {
    const { server } = configOf(
      {
        'broker.rack': '${env:SECRET}',
        'group.streams.rack.aware.assignment.tags': '${env:SECRET}',
        'num.partitions': '${env:COUNT}',
      },
      { COUNT: '7' },
    );
    const layers = { server, cluster: new Map(), broker: new Map() };
    const lines = [...describeBrokerConfigEntries(layers), ...describeGroupConfigEntries(new Map(), layers)];
    expect(JSON.stringify(lines)).not.toContain('s3cret');
    expect(lines.find(({ name }) => name === 'broker.rack')).toMatchObject({ sensitive: true, source: 'static' });
    expect(lines.find(({ name }) => name === 'num.partitions')).toMatchObject({ value: '7' });
  });
});
