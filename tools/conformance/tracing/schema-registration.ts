import type { Note, CaseContext } from '../harness/case-context.ts';
import { adminCalls, consoleUrl } from '../harness/console/admin-calls.ts';
import { expect, until } from '../harness/process.ts';
import { registryCalls } from '../harness/schema-registry.ts';
import { descendsFrom } from '../harness/tracing/jaeger.ts';
import type { Span } from '../harness/tracing/jaeger-spans.ts';
import { expectTrace, outline, withTracedCluster } from '../harness/tracing/traced-cluster.ts';

export const title =
  'the registration of a schema is one trace, through the gateway or the REST API, the registry, the leader and its follower';
export const needs = ['jaeger'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const expectations = (operation: string) => (spans: readonly Span[]) => {
  const root = spans.find((span) => span.operation === operation);
  const produce = spans.find((span) => span.operation === 'kafka Produce');
  const isOfFollower = (span: Span) => span.role === 'broker' && span.service !== produce?.service;
  return {
    'the Produce request below the registration': produce !== undefined && descendsFrom(spans, produce, root),
    'the replication to the follower': spans.some(isOfFollower),
  };
};

export async function run(note: Note, { startCluster }: CaseContext) {
  const options = { startCluster, controllers: 1, brokers: 2, gateways: 1, registries: 1 };
  await withTracedCluster(options, async ({ cluster, jaeger }) => {
    const response = await registryCalls(cluster)('POST', '/subjects/traced-value/versions', { schema: '"string"' });
    expect(response.status === 200, `failed to register a schema: ${JSON.stringify(response)}`);
    await adminCalls(consoleUrl(cluster))('SchemaService/RegisterSchema', {
      name: 'subjects/other',
      schema: { text: '"int"' },
    });
    const operation = 'POST /subjects/{subject}/versions';
    note(`\n${outline(await expectTrace(jaeger, { role: 'registry', operation }, expectations(operation)))}`);
    // Not `expectTrace`: two levels deeper, the longest span name of a broker is cut off in Jaeger's name column.
    const isComplete = (spans: readonly Span[]) => Object.values(expectations('RegisterSchema')(spans)).every(Boolean);
    await until('a complete trace through the gateway', 30_000, async () =>
      (await jaeger.find('gateway', 'RegisterSchema', {})).some(isComplete),
    );
  });
}
