import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadConfig } from '@milena/config';
import { silentLogger } from '@milena/platform';
import { NodeSecurity } from './node-security';

describe('the audit log of a node', () => {
  let file: string;
  beforeEach(() => (file = join(mkdtempSync(join(tmpdir(), 'milena-audit-')), 'audit')));
  afterEach(() => rmSync(join(file, '..'), { recursive: true }));

  function start(path = file): NodeSecurity {
    const overrides = [
      ...['process.roles=broker', 'node.id=1', 'controller.listener.names=CONTROLLER'],
      ...['controller.quorum.bootstrap.servers=127.0.0.1:1', `audit.log.file=${path}`],
    ];
    const loaded = loadConfig({ environment: {}, hostname: 'h', overrides });
    if (!loaded.ok) throw new Error(loaded.problems.join('; '));
    return new NodeSecurity(loaded.config, silentLogger);
  }

  it('fails with an error that names the config key if the file cannot be created', () => {
    expect(() => start(join(file, 'missing', 'audit'))).toThrow(/^audit\.log\.file: .*ENOENT.*missing/);
  });

  it('cannot be opened by a second node, also through a link, until the first has stopped', () => {
    const first = start();
    symlinkSync(file, `${file}-link`);
    for (const path of [file, `${file}-link`]) expect(() => start(path)).toThrow(/audit\.log\.file: .* is in use/);
    first.auditLog.close();
    start().auditLog.close();
  });

  it.each([
    ['denied', { principal: 'User:mallory' }, { principal: 'User:ann' }, 'User:mallory'],
    ['login failed', { remoteAddress: '10.0.0.1:1' }, { remoteAddress: '10.0.0.2:1' }, '10.0.0.1'],
  ] as const)(
    "records '%s' for others during a flood, and counts what it suppressed",
    (event, flooder, other, source) => {
      const security = start();
      for (let count = 0; count < 3_000; count += 1) security.audit({ event, ...flooder, name: 'x'.repeat(1_000) });
      security.audit({ event, ...other });
      const lines = () => readFileSync(file, 'utf8').trim().split('\n');
      expect(JSON.parse(lines().at(-1)!)).toMatchObject(other);
      const count = 3_001 - lines().length;
      security.auditLog.close();
      expect(JSON.parse(lines().at(-1)!)).toMatchObject({ event: 'suppressed', count, sources: { [source]: count } });
    },
  );
});
