import {
  alterAclsRpc,
  alterClientQuotasRpc,
  brokerAdminRpcs,
  createTopicsRpc,
  incrementalAlterConfigsRpc,
} from '@milena/cluster-protocol';
import type { MetadataRecord } from '@milena/metadata';
import { failure, NO_OFFSET, success } from '@milena/model';
import { broker, GatewayFixture, served, topic } from './testing/gateway-fixture';

const metadataOffset = NO_OFFSET;
const acl = { principal: 'User:bob', operation: 'READ', resourceType: 'TOPIC', resourceName: 'pay*' };
const limits = { producer_byte_rate: 1 };
const minIsr = { 'min.insync.replicas': '3' };
const groupConfig = { name: 'groups/biling', set: { 'share.auto.offset.reset': 'earliest' } };

/** A gateway whose controller accepts every change, as it does for the Kafka protocol, in a cluster without groups. */
async function gateway(records: readonly MetadataRecord[] = []) {
  const fixture = new GatewayFixture({ 'authorizer.class.name': 'any', 'allow.everyone.if.no.acl.found': 'true' });
  fixture.log.commit([
    broker(1),
    broker(2),
    ...topic('orders', 1, [1]),
    ...topic('__consumer_offsets', 2, [1]),
    ...records,
  ]);
  fixture.controller(alterAclsRpc, () => success({ deleted: success([]), metadataOffset }));
  fixture.controller(alterClientQuotasRpc, () => success({ outcomes: [success(null)], metadataOffset }));
  fixture.controller(incrementalAlterConfigsRpc, ({ resources }) =>
    success({ resources: resources.map(({ resource }) => ({ resource, result: success(null) })), metadataOffset }),
  );
  const created = success({ topicId: undefined, partitions: 1, replicationFactor: 2, configs: [] });
  fixture.controller(createTopicsRpc, () => success({ topics: [{ name: 'new', result: created }], metadataOffset }));
  const noGroup = served(brokerAdminRpcs.describeGroup, () => failure('GROUP_ID_NOT_FOUND', 'no such group'));
  fixture.server('broker1', 9094, noGroup);
  await fixture.pollReadiness(2);
  return fixture;
}

it.each([
  ['AclService/CreateAcl', { acl }, 'use the pattern type PREFIXED'],
  ['QuotaService/SetQuota', { entity: { user: 'User:bob' }, limits }, 'entity.user: must not have the prefix User:'],
  ['QuotaService/SetQuota', { entity: { user: '*' }, limits }, 'set default_user'],
  ['QuotaService/SetQuota', { entity: { clientId: '<default>' }, limits }, 'set default_client_id'],
  ['UserService/SetUserPassword', { name: 'users/User:bob', password: 'secret' }, 'use bob'],
  ['BrokerService/UpdateBrokerConfigs', { name: 'brokers/default', set: { 'num.partitons': '3' } }, 'num.partitions?'],
  ['TopicService/UpdateTopicConfigs', { name: 'topics/orders', delete: ['retension.ms'] }, 'retention.ms?'],
  // An ACL that a Kafka client created reaches the controller, which has none here.
  ['AclService/DeleteAcl', { acl }, 'the ACL does not exist'],
])('rejects %s %j', async (method, request, message) => {
  expect((await (await gateway()).call(method, request)).failure?.message).toContain(message);
});

it.each([
  ['AclService/CreateAcl', { acl: { ...acl, resourceType: 'GROUP', resourceName: 'a*b' } }, 'not a wildcard'],
  ['QuotaService/SetQuota', { entity: { clientId: 'app-*' }, limits }, 'not a wildcard'],
  ['BrokerService/UpdateBrokerConfigs', { name: 'brokers/1', delete: ['log.retention.ms'] }, 'is not set'],
  ['GroupService/UpdateGroupConfigs', groupConfig, "group 'biling' was not found"],
  ['TopicService/UpdateTopicConfigs', { name: 'topics/orders', set: minIsr }, 'exceeds the replication factor'],
  ['TopicService/CreateTopic', { topic: { name: 'topics/new', configs: minIsr } }, 'exceeds the replication factor'],
])('warns of %s %j', async (method, request, warning) => {
  expect(await (await gateway()).call(method, request)).toMatchObject({ warnings: [expect.stringContaining(warning)] });
});

it('does not reveal that a group is missing to a caller who may not describe it', async () => {
  const rule = {
    type: 'AccessControlEntryRecord',
    resourceType: 'GROUP',
    resourceName: 'biling',
    patternType: 'LITERAL',
    principal: 'User:*',
    host: '*',
    operation: 'ALTER_CONFIGS',
    permissionType: 'ALLOW',
  } as const;
  expect(await (await gateway([rule])).call('GroupService/UpdateGroupConfigs', groupConfig)).toEqual({});
});
