import { throwOnError, withCluster, type ClusterClient, type ClusterOptions } from '@milena/cli-runtime/kafka';
import { createAcls, deleteAcls, describeAcls, describeConfigs } from '@milena/kafka-protocol';
import {
  ALL_ACLS,
  configResourceTypeOnWire,
  numberedAcl,
  readAcl,
  SCHEMAS_PROTECTED_KEY,
  type Acl,
} from '@milena/metadata';
import { AclIndex, decideAccess, superUsersIn } from '@milena/security';
import type { AclStore } from './acl-store';

/** Calls `run` with the ACLs of Kafka's resource types, through the Kafka protocol. */
export function withKafkaAcls<Value>(
  options: ClusterOptions,
  run: (store: AclStore) => Promise<Value>,
): Promise<Value> {
  return withCluster(options, (cluster) =>
    run({
      list: () => allAcls(cluster),
      async create(acls) {
        const { results } = await cluster.any.request(createAcls, { creations: acls.map(numberedAcl) });
        for (const { errorCode, errorMessage } of results) throwOnError('ACLs', errorCode, errorMessage);
      },
      delete: (acls) => deleteMatching(cluster, acls),
      async explain(checks) {
        const topics = checks.flatMap((check) => (check.resourceType === 'TOPIC' ? [check.resourceName] : []));
        const marked = await schemasTopicsAmong(cluster, [...new Set(topics)]);
        const rules = { ...(await rulesOf(cluster)), isSchemasTopic: (topic: string) => marked.includes(topic) };
        return checks.map((check) => ({ operation: check.operation, ...decideAccess(rules, check, check) }));
      },
    }),
  );
}

async function allAcls({ any }: ClusterClient): Promise<Acl[]> {
  const { errorCode, errorMessage, resources } = await any.request(describeAcls, ALL_ACLS);
  throwOnError('ACLs', errorCode, errorMessage);
  return resources.flatMap(({ acls: entries, ...resource }) =>
    entries.map((entry) => readAcl({ ...resource, ...entry })),
  );
}

async function deleteMatching({ any }: ClusterClient, acls: readonly Acl[]): Promise<Acl[]> {
  const filters = acls.map((acl) => ({ ...numberedAcl(acl), permissionType: ALL_ACLS.permissionType }));
  const { filterResults } = await any.request(deleteAcls, { filters });
  for (const { errorCode, errorMessage } of filterResults) throwOnError('ACLs', errorCode, errorMessage);
  return filterResults.flatMap(({ matchingAcls }) => matchingAcls.map(readAcl));
}

/** The topics that a schema registry has marked as its own. A topic that is missing or hidden from the caller has no mark. */
async function schemasTopicsAmong({ any }: ClusterClient, topics: readonly string[]): Promise<string[]> {
  if (topics.length === 0) return [];
  const resourceType = configResourceTypeOnWire.toWire('TOPIC');
  const resources = topics.map((resourceName) => ({
    resourceType,
    resourceName,
    configurationKeys: [SCHEMAS_PROTECTED_KEY],
  }));
  const { results } = await any.request(describeConfigs, { resources });
  return results
    .filter(({ configs }) =>
      configs.some(({ name, value }) => name === SCHEMAS_PROTECTED_KEY && value?.trim().toLowerCase() === 'true'),
    )
    .map(({ resourceName }) => resourceName);
}

/** The cluster's ACLs, with the authorizer configs of the first unfenced broker. */
async function rulesOf(cluster: ClusterClient) {
  const brokerId = (await cluster.brokers()).find(({ isFenced }) => !isFenced)?.brokerId ?? -1;
  const configurationKeys = ['super.users', 'allow.everyone.if.no.acl.found'];
  const resourceType = configResourceTypeOnWire.toWire('BROKER');
  const resources = [{ resourceType, resourceName: `${brokerId}`, configurationKeys }];
  const [described] = (await (await cluster.broker(brokerId)).request(describeConfigs, { resources })).results;
  throwOnError(`broker ${brokerId}`, described?.errorCode ?? -1, described?.errorMessage ?? null);
  const [users, withoutAcl] = configurationKeys.map(
    (key) => described?.configs.find(({ name }) => name === key)?.value,
  );
  return {
    acls: new AclIndex(await allAcls(cluster)),
    superUsers: superUsersIn(users ?? ''),
    allowsWithoutAcl: withoutAcl === 'true',
  };
}
