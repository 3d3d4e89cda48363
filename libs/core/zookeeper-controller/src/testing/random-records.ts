import type { MetadataImage, MetadataRecord, PartitionState, QuotaEntity, TopicImage } from '@milena/metadata';
import { producerId, uuidFromBytes, ZERO_OFFSET, ZERO_UUID } from '@milena/model';

/** A random cluster event: its kind, topic and partition, and a number that selects the variant. */
export interface RandomClusterEvent {
  readonly kind: number;
  readonly topic: number;
  readonly partition: number;
  readonly how: number;
}

/** Ids of the brokers that host replicas. All are alive. */
export const BROKER_IDS = [1, 2, 3, 4] as const;

/** Returns the records that a controller might generate for an event, if any apply. `serial` makes topic ids unique. */
export function recordsOf(
  image: MetadataImage,
  happening: RandomClusterEvent,
  serial: number,
): readonly MetadataRecord[] {
  const { kind, how } = happening;
  const name = `t${happening.topic}`;
  const topic = image.topicByName(name);
  const index = topic === undefined ? 0 : happening.partition % topic.partitionCount;
  const state = topic?.partition(index);
  if (kind === 0) return clusterRecords(image, how);
  if (kind === 9) return aclRecords(image, happening);
  if (kind > 9) return entityRecords(image, happening);
  if (topic === undefined || state === undefined) return newTopic(name, how, serial);
  const change = { type: 'PartitionChangeRecord', topicId: topic.id, partitionId: index } as const;
  switch (kind) {
    case 1:
      return [{ type: 'RemoveTopicRecord', topicId: topic.id }, ...(how % 2 === 0 ? [] : newTopic(name, how, serial))];
    case 2:
      return [newPartition(topic.id, topic.partitionCount, how)];
    case 3:
      return [{ type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: name, ...config(how) }];
    case 4:
      return [{ ...change, ...reassignment(state, how) }];
    case 5:
      return everyPartition(topic, how);
    default:
      return how % 3 === 0
        ? [change, { ...change, ...election(state, how) }]
        : [{ ...change, ...election(state, how) }];
  }
}

function clusterRecords(image: MetadataImage, how: number): readonly MetadataRecord[] {
  const nextProducerId = producerId(image.nextProducerId + 1000);
  const resource = how % 2 === 0 ? ({ type: 'BROKER', name: '' } as const) : ({ type: 'GROUP', name: 'a/b' } as const);
  return [
    { type: 'FeatureLevelRecord', name: `f${how % 2}`, featureLevel: how % 3 },
    { type: 'ProducerIdsRecord', brokerId: 1, brokerEpoch: ZERO_OFFSET, nextProducerId },
    { type: 'ConfigRecord', resourceType: resource.type, resourceName: resource.name, ...config(how) },
  ];
}

const NAMES = ['a', 'CN=b c,O=*', '<default>', 'clients'];

/** Deletes some ACLs and creates two, which may be among the deleted ones. */
function aclRecords(image: MetadataImage, { topic, partition, how }: RandomClusterEvent): readonly MetadataRecord[] {
  const deleted = [...image.acls.values()].filter((_, index) => (index + how) % 3 === 0);
  const created = (['READ', 'ALTER_CONFIGS'] as const).map((operation) => ({
    resourceType: how % 2 === 0 ? ('TOPIC' as const) : ('TRANSACTIONAL_ID' as const),
    resourceName: NAMES[topic] ?? '*',
    patternType: partition < 4 ? ('LITERAL' as const) : ('PREFIXED' as const),
    principal: 'User:a',
    host: '*',
    operation,
    permissionType: how < 50 ? ('ALLOW' as const) : ('DENY' as const),
  }));
  return [
    ...deleted.map((acl) => ({ type: 'RemoveAccessControlEntryRecord' as const, ...acl })),
    ...created.map((acl) => ({ type: 'AccessControlEntryRecord' as const, ...acl })),
  ];
}

/** Removes some quotas, sets one, and sets or removes a SCRAM credential or the SCRAM secret. */
function entityRecords(image: MetadataImage, { topic, partition, how }: RandomClusterEvent): readonly MetadataRecord[] {
  const name = how % 5 === 0 ? null : (NAMES[topic] ?? 'a');
  const ip = name === null ? null : '::1';
  const entities: QuotaEntity[] = [{ user: name }, { 'client-id': name }, { ip }, { user: name, 'client-id': null }];
  const entity = entities[partition] ?? { user: name, 'client-id': 'x/y' };
  const removed = [...image.clientQuotas()].filter((_, index) => (index + how) % 3 === 0);
  const key = (each: QuotaEntity) => (each.ip === undefined ? 'producer_byte_rate' : 'connection_creation_rate');
  const user = { user: name ?? '', mechanism: 'SCRAM-SHA-512' } as const;
  const keys = { salt: Buffer.alloc(how % 3), storedKey: Buffer.of(how), serverKey: Buffer.of(1, how) };
  return [
    ...removed.map((quota) => ({ type: 'ClientQuotaRecord' as const, entity: quota.entity, key: key(quota.entity) })),
    { type: 'ClientQuotaRecord', entity, key: key(entity), value: how === 7 ? 2 ** 63 : how + 1 },
    how % 2 === 0
      ? { type: 'UserScramCredentialRecord', ...user, ...keys, iterations: 4096 + how }
      : { type: 'RemoveUserScramCredentialRecord', ...user },
  ];
}

function config(how: number): { readonly name: string; readonly value?: string } {
  return how % 4 === 3 ? { name: `key${how % 2}` } : { name: `key${how % 2}`, value: `"${how}"` };
}

function newTopic(name: string, how: number, serial: number): readonly MetadataRecord[] {
  const bytes = Buffer.alloc(16);
  bytes.writeUInt32BE(serial + 1, 12);
  const topicId = uuidFromBytes(bytes);
  return [
    { type: 'TopicRecord', name, topicId },
    { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: name, name: 'retention.ms', value: String(how) },
    ...Array.from({ length: 1 + (how % 3) }, (_, index) => newPartition(topicId, index, how + index)),
  ];
}

function newPartition(topicId: string, partitionId: number, how: number): MetadataRecord {
  const replicas = [0, 1, 2].map((step) => BROKER_IDS[(how + step) % BROKER_IDS.length] ?? 1);
  return {
    type: 'PartitionRecord',
    topicId,
    partitionId,
    replicas,
    isr: replicas,
    addingReplicas: [],
    removingReplicas: [],
    leader: replicas[0] ?? 1,
    leaderEpoch: 0,
    partitionEpoch: 0,
    leaderRecoveryState: 'RECOVERED',
    directories: replicas.map(() => ZERO_UUID),
  };
}

/** Returns a change of the leader, the ISR, or both. */
function election({ replicas, isr }: PartitionState, how: number): Partial<PartitionState> {
  const leader = isr[how % isr.length] ?? -1;
  if (how % 5 === 0) return { leader: -1 };
  if (how % 5 === 1) return { isr: [leader], leader, leaderRecoveryState: 'RECOVERING' };
  return { isr: replicas, leaderRecoveryState: 'RECOVERED', ...(how % 2 === 0 ? { leader } : {}) };
}

/** Starts a reassignment, or completes one by removing a replica and setting the leader again. */
function reassignment({ replicas, removingReplicas }: PartitionState, how: number): Partial<PartitionState> {
  const retained = replicas.filter((id) => !removingReplicas.includes(id));
  if (removingReplicas.length > 0) {
    const directories = retained.map(() => ZERO_UUID);
    const done = { addingReplicas: [], removingReplicas: [], replicas: retained, directories };
    return { ...done, isr: retained, leader: retained[0] ?? -1 };
  }
  const added = BROKER_IDS.filter((id) => !replicas.includes(id));
  const all = [...replicas, ...added];
  const directories = all.map(() => ZERO_UUID);
  return {
    replicas: all,
    directories,
    addingReplicas: added,
    removingReplicas: [replicas[how % replicas.length] ?? 1],
  };
}

function everyPartition(topic: TopicImage, how: number): readonly MetadataRecord[] {
  return [...topic.partitions()].map((state, partitionId) => {
    return { type: 'PartitionChangeRecord', topicId: topic.id, partitionId, ...election(state, how + partitionId) };
  });
}
