import { create, toBinary } from '@bufbuild/protobuf';
import { brokerAdminRpcs } from '@milena/cluster-protocol';
import { REMOTE_STORAGE_FEATURE, type MetadataRecord } from '@milena/metadata';
import { offset, success } from '@milena/model';
import { PartitionTieringSchema } from '@milena/proto/admin/tiered_storage';
import { broker, GatewayFixture, served, testUuid, topic, topicConfig } from '../testing/gateway-fixture';

const remoteLog = (partitionId: number, sizeBytes: number): MetadataRecord => ({
  type: 'RemoteLogRecord',
  topicId: testUuid(1),
  partitionId,
  version: 2,
  startOffset: offset(0),
  endOffset: offset(10),
  lastEpoch: 0,
  sizeBytes,
  segmentCount: 1,
  maxTimestamp: 0,
  manifest: 'name',
});

/** Broker 1 leads partitions 0 and 2 of the tiered topic `orders`, and sends garbage for the latter. Broker 2 is down. */
async function cluster(keys: Readonly<Record<string, string>> = {}, ...records: MetadataRecord[]) {
  const fixture = new GatewayFixture(keys);
  fixture.log.commit([
    { type: 'FeatureLevelRecord', name: REMOTE_STORAGE_FEATURE, featureLevel: 1 },
    ...[broker(1), broker(2), ...topic('orders', 1, [1, 2, 1]), ...topic('plain', 2, [1])],
    ...[topicConfig('orders', 'remote.storage.enable', 'true'), remoteLog(0, 100), remoteLog(1, 20), ...records],
  ]);
  await fixture.pollReadiness(2);
  const intact = toBinary(PartitionTieringSchema, create(PartitionTieringSchema, { explanation: 'Because.' }));
  const describe = served(brokerAdminRpcs.describeRemoteLogs, ({ partitions }) =>
    success({
      partitions: partitions.map((partition) => ({
        partition,
        tiering: partition === 0 ? intact : Buffer.from([0xff]),
      })),
    }),
  );
  fixture.server('broker1', 9094, describe);
  return fixture;
}

async function tieringOf(fixture: GatewayFixture, name: string) {
  const { partitions } = await fixture.call('TopicService/ListPartitions', {
    parent: `topics/${name}`,
    includeLogs: true,
  });
  return (partitions as { tiering?: unknown }[]).map(({ tiering }) => tiering);
}

it('lists the tiering of the partitions of a tiered topic whose leader has described it', async () => {
  const fixture = await cluster();
  expect(await tieringOf(fixture, 'orders')).toEqual([{ explanation: 'Because.' }, undefined, undefined]);
  expect(await tieringOf(fixture, 'plain')).toEqual([undefined]);
});

it('hides the tiering, which has sizes and names the bucket, from a caller who may describe only the topic', async () => {
  const fixture = await cluster(
    { 'authorizer.class.name': 'any' },
    {
      type: 'AccessControlEntryRecord',
      patternType: 'LITERAL',
      principal: 'User:*',
      host: '*',
      permissionType: 'ALLOW',
      operation: 'DESCRIBE',
      resourceType: 'TOPIC',
      resourceName: 'orders',
    },
  );
  expect(await tieringOf(fixture, 'orders')).toEqual([undefined, undefined, undefined]);
  const listed = await fixture.call('TopicService/ListTopics', { orderBy: 'remote_bytes' });
  expect(listed.failure?.code).toBe('CLUSTER_AUTHORIZATION_FAILED');
});

it('has the remote size of a tiered topic although its leaders do not respond', async () => {
  const { topics } = await (
    await cluster()
  ).call('TopicService/ListTopics', { filter: 'tiered = true', includeSizes: true });
  expect(topics).toMatchObject([{ name: 'topics/orders', tiered: true, remoteBytes: '120' }]);
});
