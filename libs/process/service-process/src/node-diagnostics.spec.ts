import { resolveServerConfig, type ConfigOrigin } from '@milena/config-schema';
import { nodeDiagnostics } from './node-diagnostics';

const FILE: ConfigOrigin = { source: 'file', place: 'server.properties:1' };

function diagnose(keys: Readonly<Record<string, string>>, page = '', origin = FILE) {
  const resolved = resolveServerConfig([
    ...Object.entries({ 'node.id': '1', 'process.roles': 'gateway', 'controller.listener.names': 'C' }).map(
      ([key, text]) => ({
        key,
        text,
        origin: FILE,
      }),
    ),
    ...Object.entries(keys).map(([key, text]) => ({ key, text, origin })),
  ]);
  if (!resolved.ok) throw new Error(JSON.stringify(resolved.problems));
  return nodeDiagnostics(resolved.config, {
    recentWarnings: () => [],
    metricTexts: () => Promise.resolve(page.split(/^(?=# HELP )/m)),
  });
}

describe('nodeDiagnostics', () => {
  it('lists the keys that are set, without passwords, credentials in URLs and text from config providers', async () => {
    const url = 'https://user:hunter2@issuer/keys?token=hunter2';
    const { configs } = await diagnose({ 'ssl.key.password': 'hunter2', 'sasl.oauthbearer.jwks.endpoint.url': url });
    expect(Object.fromEntries(configs.map(({ key, value }) => [key, value]))).toStrictEqual({
      'controller.listener.names': 'C',
      'node.id': '1',
      'process.roles': 'gateway',
      'sasl.oauthbearer.jwks.endpoint.url': 'https://issuer/keys',
      'ssl.key.password': undefined,
    });
    const provided = await diagnose({ 'broker.rack': 'hunter2' }, '', { ...FILE, isProvided: true });
    expect(provided.configs).toContainEqual({ key: 'broker.rack', value: undefined, origin: FILE.place });
  });

  it('omits and names the largest metric if the page is too large', async () => {
    const small = '# HELP small Text.\nsmall 1\n';
    const page = `# HELP large Text.\n${'large{partition="1"} 1\n'.repeat(50_000)}${small}`;
    expect(await diagnose({}, page)).toMatchObject({ metrics: small, omittedMetrics: ['large'] });
  });
});
