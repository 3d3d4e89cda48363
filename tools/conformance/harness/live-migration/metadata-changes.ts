// Changes metadata between the steps of a migration, and checks that every broker has all changes so far.
import { deepStrictEqual } from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { expect, until } from '../process.ts';
import { callBroker, callWithoutError, metadataRequest, protocol, type KafkaCall } from './kafka-calls.ts';

const TOPIC = 'recreated';
const ANY = 1;
const TOPIC_RESOURCE = 2;
const LITERAL = 3;
const READ = 3;
const ALLOW = 3;
const ACL = { resourceType: TOPIC_RESOURCE, resourceName: TOPIC, patternType: LITERAL, host: '*', operation: READ };
const timeoutMs = 60_000;

/** Returns the part of a broker's metadata that the changes affect. */
async function metadataAt(address: string) {
  const call: KafkaCall = (api, body) => callBroker(address, api, body);
  const { topics } = await call(protocol.metadata, metadataRequest([TOPIC]));
  const resource = { resourceType: TOPIC_RESOURCE, resourceName: TOPIC, configurationKeys: ['retention.bytes'] };
  const { results } = await call(protocol.describeConfigs, { resources: [resource] });
  const { resources } = await call(protocol.describeAcls, { ...ACL, principal: null, permissionType: ANY });
  const { entries } = await call(protocol.describeClientQuotas, { components: [], strict: false });
  return {
    topicId: topics[0]!.topicId,
    retention: results[0]!.configs[0]?.value,
    acls: resources.flatMap(({ acls }) => acls.map(({ principal }) => principal)).sort(),
    quotas: entries!.map(({ entity }) => entity[0]!.entityName).sort(),
  };
}

/** `addresses` are the listeners of all brokers on which the client is a super user. */
export function createMetadataChanges(addresses: string[]) {
  const users: string[] = [];
  const producerIds = new Set<number>();
  let topic: { topicId: string; retention: string } | undefined;

  /** Deletes the topic by its id, which fails at a controller that has missed the previous change. */
  async function recreateTopic(call: KafkaCall, retention: string) {
    if (topic !== undefined)
      await call(protocol.deleteTopics, { topics: [{ name: null, topicId: topic.topicId }], timeoutMs });
    const configs = [{ name: 'retention.bytes', value: retention }];
    const wanted = { name: TOPIC, numPartitions: 2, replicationFactor: 3, assignments: [], configs };
    const { topics } = await call(protocol.createTopics, { topics: [wanted], timeoutMs });
    topic = { topicId: topics[0]!.topicId, retention };
  }

  async function expectAt(address: string) {
    const expected = { ...topic, acls: users.map((user) => `User:${user}`).sort(), quotas: users.toSorted() };
    const hasAll = async () => isDeepStrictEqual(await metadataAt(address), expected);
    await until('the metadata', 30_000, hasAll).catch(async () => deepStrictEqual(await metadataAt(address), expected));
    const producerId = await until(`a producer id from ${address}`, 30_000, async () => {
      const response = await callBroker(address, protocol.initProducerId, {
        transactionalId: null,
        transactionTimeoutMs: 0,
      });
      return response.errorCode === 0 && response.producerId;
    });
    expect(!producerIds.has(producerId), `producer id ${producerId} was handed out twice`);
    producerIds.add(producerId);
  }

  /** Re-creates a topic with another config, and adds an ACL and a quota. The brokers take turns to forward this. */
  return async function changeMetadata() {
    const address = addresses[users.length % addresses.length]!;
    const call: KafkaCall = (api, body) => callWithoutError(address, api, body);
    // The name must be percent-encoded in its znode (KAFKA-16222).
    const user = `user *${users.length}`;
    await recreateTopic(call, `${2 ** 30 + users.length}`);
    await call(protocol.createAcls, { creations: [{ ...ACL, principal: `User:${user}`, permissionType: ALLOW }] });
    const ops = [{ key: 'producer_byte_rate', value: 1024, remove: false }];
    await call(protocol.alterClientQuotas, {
      entries: [{ entity: [{ entityType: 'user', entityName: user }], ops }],
      validateOnly: false,
    });
    users.push(user);
    for (const each of addresses) await expectAt(each);
  };
}
