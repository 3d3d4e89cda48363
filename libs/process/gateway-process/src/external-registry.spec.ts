import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { resolveServerConfig } from '@milena/config-schema';
import { externalRegistry } from './external-registry';

const dir = mkdtempSync(join(tmpdir(), 'milena-external-registry-'));
afterAll(() => rmSync(dir, { recursive: true }));

it.each(['', 'no certificate'])("rejects the truststore %j instead of trusting the system's CAs", (content) => {
  writeFileSync(join(dir, 'ca.pem'), content);
  const keys = {
    'node.id': '201',
    'process.roles': 'gateway',
    'controller.listener.names': 'CONTROLLER',
    'admin.schema.registry.url': 'https://localhost',
    'admin.schema.registry.ssl.truststore.location': join(dir, 'ca.pem'),
  };
  const origin = { source: 'file', place: 'spec' } as const;
  const resolved = resolveServerConfig(Object.entries(keys).map(([key, text]) => ({ key, text, origin })));
  if (!resolved.ok) throw new Error(JSON.stringify(resolved.problems));
  expect(() => externalRegistry(resolved.config)).toThrow(/truststore.location: .*no PEM certificate/);
});
