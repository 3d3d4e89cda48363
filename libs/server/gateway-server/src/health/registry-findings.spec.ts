import { broker, topic, topicConfig } from '../testing/gateway-fixture';
import { codes, health, type Scenario } from '../testing/health-scenario';

const withRegistries = (registries: NonNullable<Scenario['registries']>, more: Scenario = {}) =>
  health({ nodes: { 1: {}, 2: {}, 101: {} }, registries, ...more });

it('has no finding for registries that are ready', async () => {
  expect(codes(await withRegistries({ 401: {}, 402: {} }))).toEqual([]);
});

it('reports a topic that validates schema ids only if it is known that no registry runs', async () => {
  const records = [topicConfig('orders', 'confluent.value.schema.validation', 'TRUE')];
  expect((await withRegistries({}, { records })).findings).toMatchObject([
    { code: 'NO_SCHEMA_REGISTRY', resources: ['topics/orders'] },
  ]);
  expect(codes(await withRegistries({ 401: {} }, { records }))).toEqual([]);
  // No controller lists its attached nodes.
  expect(codes(await health({ records }))).toEqual([]);
});

it.each([
  ['is not ready', { notReadyReason: 'starting' }, 'starting'],
  ['cannot read its topic', { readProblem: 'No leader.' }, 'No leader'],
  ['does not respond', undefined, 'no response at registry402:9645'],
])('reports a registry that %s', async (_, status, reason) => {
  const { status: severity, findings } = await withRegistries({ 401: {}, 402: status });
  expect(severity).toBe('STATUS_DEGRADED');
  const problem = `Schema registry node 402 is not available (node 402: ${reason}). Other instances serve requests.`;
  expect(findings).toMatchObject([{ code: 'REGISTRY_UNAVAILABLE', problem, resources: ['nodes/402'] }]);
});

it('reports the problems of the topic once, although every instance has them', async () => {
  const skippedRecords = [3, 9].map((offset) => ({ offset, detail: 'the key is not a JSON object' }));
  const status = { unsafeReason: 'The topic has 2 partitions.', skippedRecords };
  const report = await withRegistries({ 401: status, 402: status });
  expect(codes(report)).toEqual(['SCHEMAS_TOPIC_UNSAFE', 'SCHEMA_RECORDS_SKIPPED']);
  expect(report.findings?.[1]?.problem).toContain(
    'records at offsets 3 and 9 of topic _schemas (offset 3: the key is not',
  );
});

it('reports a topic that the registry is not authorized to protect', async () => {
  const { findings } = await withRegistries({ 401: { protectionDenied: true } });
  expect(findings).toMatchObject([
    { code: 'SCHEMAS_TOPIC_UNSAFE', action: expect.stringContaining('_schemas schema.registry.topic.protected=true') },
  ]);
});

it('reports a schemas topic with fewer replicas than configured and possible', async () => {
  const cluster = { records: [broker(3), ...topic('_schemas', 2, [1])], brokers: { 1: {}, 2: {}, 3: {} } };
  expect((await withRegistries({ 401: {} }, cluster)).findings).toMatchObject([
    { problem: 'Topic _schemas has replication factor 2, but schema.registry.topic.replication.factor is 3.' },
  ]);
  expect(codes(await withRegistries({ 401: { replicationFactor: 2 } }, cluster))).toEqual([]);
});
