import { invariant, offset } from '@milena/model';
import { balancingRecords } from './balancing/balancing-image';
import type { BrokerRegistration } from './broker-registration';
import { quotaEntityKey } from './client-quotas';
import type { ControllerRegistration } from './controller-registration';
import type { MetadataImage } from './metadata-image';
import type { MetadataRecord, RegisterBrokerRecord, RegisterControllerRecord } from './metadata-record';
import { aclKey } from './acls/acl';
import { scramCredentialKey } from './scram-credential';
import { noZnodes, type ZnodesImage } from './znodes/znodes-image';
import { encodeMetadataRecord } from './codec/metadata-record-codec';

function byText<T>(items: Iterable<T>, text: (item: T) => string): T[] {
  return [...items].sort((left, right) => (text(left) < text(right) ? -1 : 1));
}

/** The record that re-creates a broker's registration. */
export function brokerRecord({ id, epoch, directoryIds, ...broker }: BrokerRegistration): RegisterBrokerRecord {
  return {
    type: 'RegisterBrokerRecord',
    brokerId: id,
    brokerEpoch: epoch,
    logDirectories: directoryIds,
    ...broker,
  };
}

/** The record that re-creates a controller's registration. */
export function controllerRecord({ id, ...controller }: ControllerRegistration): RegisterControllerRecord {
  return { type: 'RegisterControllerRecord', controllerId: id, ...controller };
}

/**
 * The snapshot records of an image: replaying them on the empty image re-creates it. The order depends only on the
 * content (features, migration state, brokers and controllers by id, topics by name, configs, quotas, credentials, ACLs,
 * ZooKeeper sessions and znodes, broker modes and the balance, producer ids), so equal images give equal records. If a
 * transaction is open, pass the `settled` image.
 */
export function* imageRecords(image: MetadataImage): Iterable<MetadataRecord> {
  invariant(image.openTransaction === undefined, 'a snapshot must not end inside a metadata transaction', {
    ...image.provenance,
  });
  for (const [name, featureLevel] of image.features()) yield { type: 'FeatureLevelRecord', name, featureLevel };
  if (image.zkMigration.state !== 'NONE') yield { type: 'ZkMigrationStateRecord', ...image.zkMigration };
  for (const broker of image.brokers()) yield brokerRecord(broker);
  for (const controller of image.controllers()) yield controllerRecord(controller);
  for (const topic of byText(image.topics(), ({ name }) => name)) {
    const record = { type: 'TopicRecord', name: topic.name, topicId: topic.id } as const;
    yield topic.hasLegacyKeyHash ? { ...record, hasLegacyKeyHash: true } : record;
    let partitionId = 0;
    for (const state of topic.partitions()) {
      yield { type: 'PartitionRecord', topicId: topic.id, partitionId: partitionId++, ...state };
    }
  }
  for (const resource of byText(image.configuredResources(), ({ type, name }) => `${type}:${name}`)) {
    for (const [name, value] of byText(image.config(resource), ([key]) => key)) {
      yield { type: 'ConfigRecord', resourceType: resource.type, resourceName: resource.name, name, value };
    }
  }
  yield* clientRecords(image);
  yield* znodeRecords(image.znodes);
  yield* balancingRecords(image.contents().balancing);
  if (image.nextProducerId > 0 || !image.deletedTopics.isEmpty) {
    const { nextProducerId } = image;
    const deletedTopics = image.deletedTopics.toFields();
    yield { type: 'ProducerIdsRecord', brokerId: 0, brokerEpoch: offset(0), nextProducerId, deletedTopics };
  }
}

/** The snapshot records of client quotas, SCRAM credentials and ACLs. */
export function* clientRecords(image: MetadataImage): Iterable<MetadataRecord> {
  for (const { entity, limits } of byText(image.clientQuotas(), (quota) => quotaEntityKey(quota.entity))) {
    for (const [key, value] of byText(limits, ([name]) => name)) {
      yield { type: 'ClientQuotaRecord', entity, key, value };
    }
  }
  for (const credential of byText(image.contents().scramCredentials.values(), scramCredentialKey)) {
    yield { type: 'UserScramCredentialRecord', ...credential };
  }
  for (const acl of byText(image.acls.values(), aclKey)) yield { type: 'AccessControlEntryRecord', ...acl };
}

/**
 * The snapshot records of ZooKeeper sessions, the last transaction time and znodes. No znode records if none was ever
 * created.
 */
export function* znodeRecords(znodes: ZnodesImage): Iterable<MetadataRecord> {
  const sessions = [...znodes.sessions()].sort((left, right) => left.id - right.id);
  for (const { id: sessionId, ephemerals: _ephemerals, ...state } of sessions) {
    yield { type: 'ZookeeperSessionRecord', sessionId, ...state };
  }
  if (znodes.lastTimeMs > 0) yield { type: 'ZnodeTransactionRecord', timeMs: znodes.lastTimeMs, changes: [] };
  if (znodes.hasZnodesOf(noZnodes)) return;
  // Sorting puts every parent before its children.
  for (const path of [...znodes.paths()].sort()) {
    const { children: _, descendantCount: _count, descendantBytes: _bytes, ...state } = znodes.existing(path);
    yield { type: 'ZnodeRecord', path, ...state };
  }
}

/** The encoded records of `imageRecords`, as a snapshot contains them. */
export function* encodedRecords(image: MetadataImage): Generator<Uint8Array> {
  for (const record of imageRecords(image)) yield encodeMetadataRecord(record);
}
