import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ConnectionFlags } from './connection-flags';
import { resolveConnection, type Connection } from './resolve-connection';

const HOME = mkdtempSync(join(tmpdir(), 'milena-profiles-'));
const directory = join(HOME, '.config', 'milena', 'profiles');
mkdirSync(directory, { recursive: true });
afterAll(() => rmSync(HOME, { recursive: true }));

function profile(name: string, ...lines: readonly string[]): string {
  const file = join(directory, `${name}.properties`);
  writeFileSync(file, lines.join('\n'));
  return file;
}

const byDefault = profile('default', 'bootstrap.servers=default:1');
const prod = profile(
  'prod',
  'bootstrap.servers=prod:1, prod:2',
  'bootstrap.controllers=prod:3',
  'admin.servers=prod:4',
);
const credentials = profile('credentials', 'security.protocol=SSL');
profile('malformed', 'bootstrap.servers=no port');
profile('misspelt', 'bootstrap.servers=a:1', 'ssl.key.pasword=hunter2', 'sasl.jaas.config=X required password=hunter2');

function resolve(flags: ConnectionFlags, variables: NodeJS.ProcessEnv = {}, target: Connection['to'] = 'brokers') {
  return resolveConnection(flags, { HOME, ...variables }, target);
}

const SERVER = { MILENA_BOOTSTRAP_SERVER: 'variable:1' };
const PROD = { MILENA_PROFILE: 'prod' };
const CONFIG = { MILENA_COMMAND_CONFIG: credentials };
const FLAG = { bootstrapServer: 'flag:1' };

describe('resolveConnection', () => {
  it.each<[string, ConnectionFlags, NodeJS.ProcessEnv, string, string | undefined]>([
    ['uses the default profile', {}, {}, 'default:1', byDefault],
    ['treats empty variables as unset', {}, { MILENA_PROFILE: '', MILENA_COMMAND_CONFIG: '' }, 'default:1', byDefault],
    ['uses localhost without a default profile', {}, { XDG_CONFIG_HOME: directory }, '127.0.0.1:9092', undefined],
    ['uses no profile for none', {}, { MILENA_PROFILE: 'none' }, '127.0.0.1:9092', undefined],
    ['prefers MILENA_PROFILE to the default profile', {}, PROD, 'prod:1,prod:2', prod],
    [
      'prefers --profile to all variables',
      { profile: 'default' },
      { ...SERVER, ...PROD, ...CONFIG },
      'default:1',
      byDefault,
    ],
    ['prefers -b to its variable', FLAG, { ...SERVER, ...CONFIG }, 'flag:1', credentials],
    [
      'prefers --command-config to its variable, and uses its address',
      { commandConfig: prod },
      CONFIG,
      'prod:1,prod:2',
      prod,
    ],
    ['withholds the default profile from -b', FLAG, {}, 'flag:1', undefined],
    ['withholds the default profile from MILENA_BOOTSTRAP_SERVER', {}, SERVER, 'variable:1', undefined],
    ['withholds other credentials from the cluster of the default profile', {}, CONFIG, '127.0.0.1:9092', credentials],
    ['combines -b with an explicit --profile', { ...FLAG, profile: 'prod' }, {}, 'flag:1', prod],
  ])('%s', (_, flags, variables, bootstrap, commandConfig) =>
    expect(resolve(flags, variables)).toEqual({ to: 'brokers', bootstrap, commandConfig }),
  );

  it('withholds MILENA_PROFILE from -b, with a warning', () => {
    const { commandConfig, warning } = resolve(FLAG, PROD);
    expect(commandConfig).toBeUndefined();
    expect(warning).toMatch(/ignoring MILENA_PROFILE .* --profile prod$/);
  });

  it.each<[ConnectionFlags, NodeJS.ProcessEnv, string, string]>([
    [{ profile: 'none' }, {}, 'controllers', '127.0.0.1:9093'],
    [{}, {}, 'brokers', 'default:1'],
    [{}, PROD, 'controllers', 'prod:3'],
    [{}, SERVER, 'brokers', 'variable:1'],
    [{ bootstrapController: 'flag:3' }, SERVER, 'controllers', 'flag:3'],
  ])('sends a quorum command with %j and %j to the %s at %s', (flags, variables, to, bootstrap) =>
    expect(resolve(flags, variables, 'controllers')).toMatchObject({ to, bootstrap }),
  );

  it.each<[NodeJS.ProcessEnv, RegExp]>([
    [{ MILENA_PROFILE: 'absent' }, /^profile absent: .*profiles.absent.properties does not exist$/],
    [{ MILENA_PROFILE: '../prod' }, /use --command-config/],
    [{ MILENA_PROFILE: 'credentials' }, /credentials.properties: bootstrap.servers is not set/],
    [{ MILENA_PROFILE: 'malformed' }, /malformed.properties: bootstrap.servers: must be host:port/],
    [{ MILENA_BOOTSTRAP_SERVER: 'no port' }, /^MILENA_BOOTSTRAP_SERVER: must be host:port/],
    [{ ...PROD, HOME: undefined }, /neither XDG_CONFIG_HOME nor HOME/],
  ])('rejects %j', (variables, message) => expect(() => resolve({}, variables)).toThrow(message));

  it.each<[ConnectionFlags, NodeJS.ProcessEnv, string, string | undefined]>([
    [{ profile: 'none' }, {}, '127.0.0.1:9644', undefined],
    [{}, PROD, 'prod:4', prod],
    [{}, CONFIG, '127.0.0.1:9644', credentials],
    [{}, { ...PROD, MILENA_ADMIN_SERVER: 'variable:4' }, 'variable:4', undefined],
    [{ adminServer: 'flag:4', profile: 'prod' }, SERVER, 'flag:4', prod],
  ])('sends a gateway command with %j and %j to %s', (flags, variables, bootstrap, commandConfig) =>
    expect(resolve(flags, variables, 'gateways')).toMatchObject({ to: 'gateways', bootstrap, commandConfig }),
  );

  it.each([{}, SERVER, { MILENA_COMMAND_CONFIG: byDefault }])(
    'does not use the local gateway if %j selects the brokers of another cluster',
    (variables) => expect(() => resolve({}, variables, 'gateways')).toThrow(/names only brokers; set .*--admin-server/),
  );

  it.each(['127.0.0.1:9092', 'localhost:9092'])('uses the local gateway if the variable names %s', (address) =>
    expect(resolve({}, { MILENA_BOOTSTRAP_SERVER: address }, 'gateways')).toMatchObject({
      bootstrap: '127.0.0.1:9644',
    }),
  );

  it('names an invalid key of a profile, but not its secret', () => {
    expect(() => resolve({ profile: 'misspelt' })).toThrow(/misspelt.properties:3: sasl.jaas.config/);
    expect(() => resolve({ profile: 'misspelt' })).not.toThrow(/hunter2/);
  });
});
