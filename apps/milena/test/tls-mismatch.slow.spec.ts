import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer as createHttpsServer } from 'node:https';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SecurityDirectory } from '../src/commands/security/security-directory';
import { buildBundles, run, startDev } from './dev-process';

jest.setTimeout(120_000);

type Server = 'broker' | 'controller' | 'admin gateway';
type Addresses = Readonly<Record<Server, string>>;

/** One command for each way to connect. */
const COMMANDS: readonly (readonly [Server, string])[] = [
  ['broker', 'topic list -b'],
  ['broker', 'consume orders -b'],
  ['controller', 'quorum describe --bootstrap-controller'],
  ['controller', 'migrate status --bootstrap-controller'],
  ['admin gateway', 'cluster health --admin-server'],
  ['admin gateway', 'broker restart-check 1 --wait --admin-server'],
];

const path = mkdtempSync(join(tmpdir(), 'milena-tls-mismatch-'));
const certificates = new SecurityDirectory(join(path, 'certificates'));
const WITH_TLS = ['--command-config', certificates.path('operator.properties')];
const IN_PLAINTEXT = ['--profile', 'none'];

beforeAll(async () => {
  buildBundles();
  await certificates.make();
});
afterAll(() => rmSync(path, { recursive: true }));

/** Runs every command, and returns the server of each with its outcome. `run` kills a command that retries for long. */
async function failures(addresses: Addresses, security: readonly string[], commands = COMMANDS) {
  const found = [];
  for (const [server, command] of commands) {
    const args = [...command.split(' '), addresses[server], ...security];
    const { code, stderr: message } = await run('milena', ...args);
    found.push({ server, code, message });
  }
  return found;
}

describe('a command whose security.protocol does not match the port', () => {
  it.each([
    ['uses TLS, but this command connected in plaintext', ['--secure'], IN_PLAINTEXT],
    ['does not use TLS, but this command connected with TLS', [], WITH_TLS],
  ])('reports that the server %s', async (text, flags, security) => {
    const { dev, ready } = await startDev(mkdtempSync(join(path, 'cluster-')), ...flags);
    try {
      const controller = ready.processes[0]?.listeners['CONTROLLER'] ?? '';
      const addresses = { broker: ready.bootstrap, controller, 'admin gateway': ready.admin };
      for (const { server, code, message } of await failures(addresses, security)) {
        expect(message).toContain(`${server} ${addresses[server]} ${text}`);
        expect(code).toBe(2);
      }
    } finally {
      await dev.stop();
    }
  });

  it('does not blame TLS if the server only closes every connection', async () => {
    const server = createServer((socket) => socket.destroy());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const addresses = { broker: address, controller: address, 'admin gateway': address };
    // These commands wait for the server.
    const commands = COMMANDS.filter(([, command]) => !/migrate|--wait/.test(command));
    try {
      for (const security of [IN_PLAINTEXT, WITH_TLS])
        for (const { message } of await failures(addresses, security, commands)) {
          expect(message).toContain(address);
          expect(message).not.toContain('but this command connected');
        }
    } finally {
      server.close();
    }
  });
});

it('reports that a command for the controllers has no client certificate', async () => {
  const withPassword = ['--command-config', certificates.path('admin.properties')];
  const { code, stderr } = await run(
    'milena',
    'quorum',
    'describe',
    '--bootstrap-controller',
    '127.0.0.1:1',
    ...withPassword,
  );
  expect([code, stderr]).toEqual([2, expect.stringContaining('needs a client certificate with the role operator')]);
});

it('reports a TLS port that does not speak HTTP/2 in one line', async () => {
  await certificates.issue('server', { roles: ['gateway'], hosts: ['127.0.0.1'] });
  const pem = readFileSync(certificates.path('server.pem'));
  const server = createHttpsServer({ key: pem, cert: pem, ALPNProtocols: ['h2'] });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const health = run('milena', 'cluster', 'health', '--admin-server', address, ...WITH_TLS);
  const { stderr } = await health.finally(() => server.close());
  expect(stderr).toMatch(/^milena: .*that this is its gRPC port\n$/);
});
