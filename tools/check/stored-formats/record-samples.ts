// The records of the internal topics, and the znodes of ZooKeeper mode.
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { offset, type ProducerId } from '@milena/model';
import { encodeCoordinatorRecord } from '../../../libs/core/group-metadata/src/records/coordinator-record-codec.ts';
import { encodeKey, encodeValue } from '../../../libs/core/schemas/src/records/encode-record.ts';
import { reservedIdRecord, type RegistryRecord } from '../../../libs/core/schemas/src/records/registry-record.ts';
import { encodeShareStateRecord } from '../../../libs/core/share-partitions/src/share-state/share-state-record-codec.ts';
import {
  encodeTransactionRecord,
  TRANSACTION_STATUSES,
} from '../../../libs/core/transactions/src/transaction-record-codec.ts';
import { aclBody, aclChangeBody } from '../../../libs/core/zookeeper/src/bodies/acl-bodies.ts';
import { brokerBody } from '../../../libs/core/zookeeper/src/bodies/broker-body.ts';
import {
  clusterIdBody,
  controllerBody,
  controllerEpochBody,
} from '../../../libs/core/zookeeper/src/bodies/controller-bodies.ts';
import { legacyKeyHashBody } from '../../../libs/core/zookeeper/src/bodies/legacy-key-hash-body.ts';
import { migrationBody } from '../../../libs/core/zookeeper/src/bodies/migration-body.ts';
import { partitionStateBody } from '../../../libs/core/zookeeper/src/bodies/partition-state-body.ts';
import {
  configBody,
  configChangeBody,
  featureBody,
  producerIdBlockBody,
} from '../../../libs/core/zookeeper/src/bodies/settings-bodies.ts';
import { topicBody } from '../../../libs/core/zookeeper/src/bodies/topic-body.ts';
import type { Field, Fields } from '../../../libs/format/kafka-protocol/src/field.ts';
import type { RecordSchema } from '../../../libs/format/kafka-protocol/src/records/record-schema.ts';
import { includesVersion } from '../../../libs/format/kafka-protocol/src/version-range.ts';
import { ACL, ID, LISTENER, OTHER_ID, PRODUCER, ROOT, TIME, type Samples } from './sample.ts';

/** Describes the fields of one version. A tagged field is a sample of its own, so that a later level can add one. */
function layoutOf(name: string, fields: Fields, version: number): [string, string][] {
  const present = Object.entries(fields).filter(([, { versions }]) => includesVersion(versions, version));
  const typeOf = ({ shape, nullableIn }: Field): string => {
    const type = 'type' in shape ? shape.type.replace(/Clamped|Exact/, '') : 'struct';
    const isList = shape.kind === 'list' || shape.kind === 'array';
    return type + (isList ? '[]' : '') + (includesVersion(nullableIn, version) ? '?' : '');
  };
  const untagged = present.filter(([, { tag }]) => tag === undefined);
  return [
    [name, untagged.map(([key, field]) => `${key}:${typeOf(field)}`).join(' ')],
    ...present.flatMap(([key, field]): [string, string][] => [
      ...(field.tag === undefined ? [] : [[`${name} tag ${field.tag}`, `${key}:${typeOf(field)}`] as [string, string]]),
      ...('fields' in field.shape ? layoutOf(`${name} ${key}`, field.shape.fields, version) : []),
    ]),
  ];
}

async function schemaSamples(): Promise<Samples> {
  const samples: [string, string][] = [];
  for (const path of globSync('libs/format/kafka-protocol/src/records/*.ts', { cwd: ROOT })) {
    if (path.endsWith('.spec.ts')) continue;
    const exported: Record<string, Partial<RecordSchema<Fields>>> = await import(join(ROOT, path));
    for (const [name, { layout, versionMin = 0, versionMax = 0 }] of Object.entries(exported)) {
      for (let version = versionMin; layout !== undefined && version <= versionMax; version += 1) {
        const flexible = version >= layout.flexibleFrom ? ' flexible' : '';
        samples.push(...layoutOf(`record ${name} v${version}${flexible}`, layout.fields, version));
      }
    }
  }
  return Object.fromEntries(samples);
}

/** These codecs choose a version, or number states. */
function coordinatorSamples(): Samples {
  const bytesOf = (entry: ReturnType<typeof encodeCoordinatorRecord>) =>
    'key' in entry ? [entry.key, entry.value] : [];
  const committed = { offset: 10, leaderEpoch: 3, metadata: 'note', commitTimestamp: TIME };
  const commit = { type: 'OffsetCommit', groupId: 'g', topic: 'orders', partition: 1 } as const;
  const group = {
    protocolType: 'consumer',
    generation: 4,
    protocol: 'range',
    leader: 'm',
    stateTimestamp: TIME,
    members: [],
  };
  const ids = {
    ...PRODUCER,
    lastProducerEpoch: 1,
    previousProducerId: 6 as ProducerId,
    nextProducerId: 8 as ProducerId,
  };
  const transaction = {
    ...ids,
    timeoutMs: 9,
    partitions: [{ topic: 'orders', partitions: [1] }],
    updatedMs: TIME,
    startedMs: 5,
    version: 2,
  } as const;
  const batches = (['available', 'acknowledged', 'archived'] as const).map((state, at) => ({
    firstOffset: offset(at),
    lastOffset: offset(at),
    state,
    deliveryCount: 2,
  }));
  const key = { groupId: 'g', topicId: ID, partition: 1 };
  const share = { snapshotEpoch: 1, leaderEpoch: 3, startOffset: offset(0), deliveryCompleteCount: 2, batches };
  return {
    'records of offsets': [{}, { expireTimestamp: 5 }, { expireTimestamp: 5, truncationEpoch: 2 }].flatMap((rest) =>
      bytesOf(encodeCoordinatorRecord({ ...commit, value: { ...committed, ...rest } })),
    ),
    'record of a classic group': bytesOf(
      encodeCoordinatorRecord({ type: 'GroupMetadata', groupId: 'g', value: group }),
    ),
    'record of a transaction': bytesOf(
      encodeTransactionRecord({
        type: 'Transaction',
        transactionalId: 't',
        value: { ...transaction, status: 'Ongoing' },
      }),
    ),
    ...Object.fromEntries(TRANSACTION_STATUSES.map((status, code) => [`transaction status ${code}`, status])),
    'records of share state': [
      ...bytesOf(encodeShareStateRecord({ type: 'ShareUpdate', key, value: share })),
      ...bytesOf(
        encodeShareStateRecord({
          type: 'ShareSnapshot',
          key,
          value: { ...share, stateEpoch: 4, createdMs: 5, writtenMs: TIME },
        }),
      ),
    ],
  };
}

function registrySamples(): Samples {
  const references = [{ name: 'a', subject: 'b', version: 1 }];
  const schema = { type: 'JSON', text: '{}', references, id: 3, deleted: true, extra: undefined } as const;
  const records: RegistryRecord[] = [
    { keytype: 'SCHEMA', subject: 's', version: 2, value: schema },
    { keytype: 'CONFIG', subject: 's', value: { level: 'FULL', normalize: true, extra: undefined } },
    { keytype: 'MODE', subject: null, value: 'IMPORT' },
    { keytype: 'DELETE_SUBJECT', subject: 's', upToVersion: 2 },
    { keytype: 'CLEAR_SUBJECT', subject: 's' },
    reservedIdRecord({ id: 3, fingerprint: 4 }),
  ];
  return Object.fromEntries(
    records.map((record) => [`schemas record ${record.keytype}`, `${encodeKey(record)} ${encodeValue(record)}`]),
  );
}

function znodeSamples(): Samples {
  const features = [{ name: 'kraft.version', minLevel: 0, maxLevel: 1 }];
  const position = { metadataOffset: 10, metadataEpoch: 3 };
  const bodies = {
    acl: aclBody([ACL]),
    'acl change': aclChangeBody(ACL),
    broker: brokerBody({ listeners: [LISTENER], features, rack: 'a', machineId: 'm' }, TIME),
    'cluster id': clusterIdBody(ID),
    controller: controllerBody({ leaderId: 1, timestampMs: TIME, kraftEpoch: 3 }),
    'controller epoch': controllerEpochBody(3),
    'legacy key hash': legacyKeyHashBody([ID, OTHER_ID]),
    migration: migrationBody({ migrationId: ID, controllerId: 1, kraftEpoch: 4, ...position, isFinalized: true }),
    'partition state': partitionStateBody(
      { leader: 1, leaderEpoch: 3, isr: [1], leaderRecoveryState: 'RECOVERING' },
      4,
    ),
    config: configBody(new Map([['retention.ms', '1']])),
    'config change': configChangeBody('topics/orders'),
    feature: featureBody([['kraft.version', 1]]),
    'producer ids': producerIdBlockBody({ brokerId: 1, first: 0 as ProducerId, next: 1000 as ProducerId }),
    topic: topicBody({ topicId: ID, assignment: [{ replicas: [1, 2], addingReplicas: [2], removingReplicas: [1] }] }),
  };
  return Object.fromEntries(Object.entries(bodies).map(([name, body]) => [`znode ${name}`, body.toString()]));
}

export async function recordSamples(): Promise<Samples> {
  return { ...(await schemaSamples()), ...coordinatorSamples(), ...registrySamples(), ...znodeSamples() };
}
