import { deepStrictEqual, doesNotMatch, match } from 'node:assert/strict';
import { connect } from 'node:net';
import kafkajs from 'kafkajs';
import type { Note, CaseContext } from '../harness/case-context.ts';
import type { RegistryFields } from '../harness/differential/karapace/recording-registry-client.ts';
import { protocol } from '../harness/live-migration/kafka-calls.ts';
import { untilStatus, withLinkedClusters, type LinkedClusters } from '../harness/mirror/linked-clusters.ts';
import { linkAcl } from '../harness/mirror/source-kafka.ts';
import { kafkaConnection } from '../harness/request-costs/kafka-connection.ts';
import { registryCalls } from '../harness/schema-registry.ts';
import { administer } from '../harness/tiered-storage/restore.ts';

/** The fields that this case reads in the registry's responses. */
type RegistryBody = RegistryFields & { message?: string };

export const title = 'a link mirrors ACLs, quotas and schemas with their ids, and never changes local ones';
export const needs = ['kcat', 'kafkaTools'];
export const clusterKinds = ['secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;

const DAY_MS = 86_400_000;

/** Runs a `milena` command in the mirror cluster, and returns its output. */
const local = async ({ cluster }: LinkedClusters, words: string) =>
  (await administer(cluster, words.split(' '))).stdout;
const atSource = ({ source }: LinkedClusters, words: string) => source.cli(words.split(' '));
const untilListed = (clusters: LinkedClusters, what: string, condition: (list: string) => boolean) =>
  untilStatus(what, () => local(clusters, `${what} list`), condition);
const untilError = (clusters: LinkedClusters, pattern: RegExp) =>
  clusters.untilLink(({ errorMessage = '' }) => pattern.test(errorMessage));
const untilProblem = (clusters: LinkedClusters, pattern: RegExp) =>
  clusters.untilLink(({ problems = [] }) => pattern.test(problems.join()));
const register = (rest: ReturnType<typeof registryCalls>, subject: string, type: string) =>
  rest<RegistryBody>('POST', `/subjects/${subject}/versions`, { schema: `"${type}"` });

async function checkAcls(clusters: LinkedClusters) {
  await local(clusters, 'acl allow local-user READ topic orders');
  await local(clusters, 'acl allow shared-user READ topic orders');
  for (const words of [
    'allow shared-user READ topic orders',
    'allow revoked-user READ topic orders',
    'deny denied-user READ topic ord*',
    'allow group-user READ group billing',
    'allow unselected-user READ topic payments',
    'allow source-admin ALTER cluster',
  ])
    await atSource(clusters, `acl ${words}`);
  await clusters.mirror('update --acls');
  await untilError(clusters, /needs DESCRIBE on the cluster/);
  await clusters.source.admin.createAcls({ acl: [linkAcl('ALLOW DESCRIBE CLUSTER kafka-cluster')] });
  const copied = await untilListed(clusters, 'acl', (list) => list.includes('revoked-user'));
  for (const user of ['denied-user', 'group-user']) match(copied, new RegExp(user));
  doesNotMatch(copied, /unselected-user|source-admin/);
  await untilProblem(clusters, /source-admin.*is not mirrored/);

  for (const user of ['shared-user', 'revoked-user']) await atSource(clusters, `acl remove ${user} READ topic orders`);
  const left = await untilListed(clusters, 'acl', (list) => !list.includes('revoked-user'));
  for (const user of ['local-user', 'shared-user', 'denied-user']) match(left, new RegExp(user));
}

/** Sets the quota of an entity at the source, or removes it if there is no value. A null name is the default entity. */
async function setSourceQuota(
  { source }: LinkedClusters,
  names: Record<string, string | null>,
  value: number | undefined,
) {
  const entity = Object.entries(names).map(([entityType, entityName]) => ({ entityType, entityName }));
  const key = 'ip' in names ? 'connection_creation_rate' : 'request_percentage';
  const entries = [{ entity, ops: [{ key, value: value ?? 0, remove: value === undefined }] }];
  // The source's listener is plaintext also if the mirror cluster is secured.
  const connectTo = async (address: string) => connect(Number(address.split(':')[1]), '127.0.0.1');
  const connection = await kafkaConnection(source.bootstrap, connectTo);
  const response = await connection
    .call(protocol.alterClientQuotas, { entries, validateOnly: false })
    .finally(connection.close);
  deepStrictEqual(response.entries[0]!.errorCode, 0);
}

async function checkQuotas(clusters: LinkedClusters) {
  const shared = { user: 'local-user' };
  const alice = { user: 'alice', 'client-id': null };
  const address = { ip: '192.0.2.1' };
  await local(clusters, 'quota set --user local-user request_percentage=111');
  await setSourceQuota(clusters, shared, 222);
  await setSourceQuota(clusters, alice, 333);
  await setSourceQuota(clusters, address, 444);
  await clusters.source.admin.createAcls({ acl: [linkAcl('ALLOW DESCRIBE_CONFIGS CLUSTER kafka-cluster')] });
  await clusters.mirror('update --quotas');
  await untilListed(clusters, 'quota', (list) => list.includes('333') && list.includes('444'));
  await untilProblem(clusters, /user local-user is not mirrored: it is set to 111/);

  await setSourceQuota(clusters, shared, undefined);
  await setSourceQuota(clusters, address, undefined);
  await setSourceQuota(clusters, alice, 555);
  match(await untilListed(clusters, 'quota', (list) => list.includes('555') && !list.includes('444')), /111/);
}

/** Writes a schema to the source's topic as Confluent's registry does, a day before the link's `--since`. */
async function registerAtSource({ source }: LinkedClusters, subject: string, id: number, type: string) {
  const producer = source.client.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
  await producer.connect();
  const key = JSON.stringify({ keytype: 'SCHEMA', subject, version: 1, magic: 1 });
  const value = JSON.stringify({ subject, version: 1, id, schema: `"${type}"`, deleted: false });
  const messages = [{ key, value, timestamp: `${Date.now() - DAY_MS}` }];
  await producer.send({ topic: '_schemas', messages }).finally(() => producer.disconnect());
}

async function checkLocalSchemasStay(clusters: LinkedClusters) {
  const { cluster } = clusters;
  const rest = registryCalls(cluster);
  await clusters.mirror('update --schemas');
  await untilError(clusters, /the source does not show topic '_schemas'/);
  match((await register(rest, 'local', 'boolean')).body.message!, /reserved for the schemas of mirror link 'prod'/);
  await clusters.mirror('update --no-schemas');
  await untilStatus(
    'a local schema',
    () => register(rest, 'local', 'boolean'),
    ({ body }) => body.id === 1,
  );

  await clusters.createSourceTopics({ _schemas: { 'cleanup.policy': 'compact' } });
  await registerAtSource(clusters, 'orders-value', 1, 'string');
  await clusters.mirror('update --schemas');
  await untilError(clusters, /this cluster has schemas of its own/);
  deepStrictEqual((await rest('GET', '/subjects')).body, ['local']);

  // The restarted registries create an empty topic again.
  await clusters.mirror('update --no-schemas');
  const ids = cluster.ids('registry');
  for (const id of ids) await cluster.kill9('registry', id);
  await local(clusters, 'config set topic _schemas schema.registry.topic.protected=false');
  await local(clusters, 'topic delete _schemas');
  for (const id of ids) cluster.restart('registry', id);
  await untilStatus(
    'the subjects',
    () => rest<string[]>('GET', '/subjects'),
    ({ body }) => body.length === 0,
  );
}

async function checkMirroredSchemas(clusters: LinkedClusters) {
  const rest = registryCalls(clusters.cluster);
  const untilSchema = (id: number, type: string) =>
    untilStatus(
      `schema ${id}`,
      () => rest<RegistryBody>('GET', `/schemas/ids/${id}`),
      ({ body }) => body.schema === `"${type}"`,
    );
  await clusters.mirror('update --schemas');
  await untilSchema(1, 'string');
  await registerAtSource(clusters, 'payments-value', 42, 'long');
  await untilSchema(42, 'long');
  // A serializer registers the schema that it uses, which must work while the registry is read-only.
  deepStrictEqual((await register(rest, 'payments-value', 'long')).body.id, 42);
  const { status, body } = await register(rest, 'new', 'int');
  deepStrictEqual([status, body.error_code], [422, 42205]);
  match(body.message!, /read-only mirror.*milena mirror promote/);

  await clusters.mirror('promote --idle 1s');
  deepStrictEqual((await register(rest, 'new', 'int')).body.id, 43);
}

export async function run(_note: Note, { startCluster }: CaseContext) {
  await withLinkedClusters({ startCluster, cluster: { registries: 2 } }, async (clusters) => {
    await clusters.createSourceTopics({ orders: {} });
    await clusters.createLink('--topics orders --since 1h');
    await checkAcls(clusters);
    await checkQuotas(clusters);
    await checkLocalSchemasStay(clusters);
    await checkMirroredSchemas(clusters);
  });
}
