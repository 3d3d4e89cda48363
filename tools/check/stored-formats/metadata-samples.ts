// The records of the metadata log and of its snapshots.
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { ScalarType, type DescField, type DescFile } from '@bufbuild/protobuf';
import { nestedTypes } from '@bufbuild/protobuf/reflect';
import {
  ACL_CODES,
  createDelta,
  emptyImage,
  encodeMetadataRecord,
  imageRecords,
  type MetadataImage,
  type MetadataRecord,
} from '@milena/metadata';
import { offset } from '@milena/model';
import { RECORD_TYPES } from '../../../libs/core/metadata/src/metadata-record.ts';
import { ACL, ID, LISTENER, OTHER_ID, REMOTE_LOG, ROOT, TIME, type Levels, type Samples } from './sample.ts';

function typeOf(field: DescField): string {
  const type = field.message?.name ?? field.enum?.name ?? ScalarType[field.scalar ?? ScalarType.BYTES];
  return `${field.proto.proto3Optional ? 'optional' : field.fieldKind} ${type} ${field.name}`;
}

async function protoSamples(): Promise<Samples> {
  const samples: [string, string][] = [];
  for (const path of globSync('libs/format/proto/src/gen/milena/metadata/**/*.ts', { cwd: ROOT })) {
    const exported: Record<string, DescFile> = await import(join(ROOT, path));
    const files = Object.values(exported).filter(({ kind }) => kind === 'file');
    for (const type of files.flatMap((file) => [...nestedTypes(file)])) {
      if (type.kind === 'message')
        for (const field of type.fields) samples.push([`metadata ${type.name} ${field.number}`, typeOf(field)]);
      if (type.kind === 'enum')
        for (const { number, name } of type.values) samples.push([`metadata ${type.name} ${number}`, name]);
    }
  }
  return Object.fromEntries(samples);
}

function topicRecords(name: string, topicId: string): MetadataRecord[] {
  const replicas = { replicas: [1, 2], isr: [1], addingReplicas: [2], removingReplicas: [], directories: [ID, ID] };
  const leader = { leader: 1, leaderEpoch: 3, partitionEpoch: 4, leaderRecoveryState: 'RECOVERING' } as const;
  return [
    { type: 'TopicRecord', name, topicId },
    { type: 'PartitionRecord', topicId, partitionId: 0, ...replicas, ...leader },
    { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: name, name: 'retention.ms', value: '1' },
    { type: 'RemoteLogRecord', topicId, partitionId: 0, ...REMOTE_LOG },
  ];
}

const SECRET = Buffer.from('secret');
/** Replay derives state from these records, such as the tombstone, which only snapshots and backups then have. */
const LOG: readonly MetadataRecord[] = [
  {
    type: 'RegisterBrokerRecord',
    brokerId: 1,
    incarnationId: ID,
    listeners: [LISTENER],
    features: [],
    rack: 'a',
    fenced: false,
    inControlledShutdown: false,
    logDirectories: [ID],
  },
  {
    type: 'RemoteStorageRecord',
    storageId: ID,
    generation: 1,
    ownerTag: '0123abcd',
    heartbeat: 'b',
    previousHeartbeat: 'a',
    isRetentionPaused: true,
    recoveryPoints: { begun: 3, round: 1, complete: 2, timeMs: TIME },
  },
  ...topicRecords('orders', ID),
  ...topicRecords('deleted', OTHER_ID),
  { type: 'RemoveTopicRecord', topicId: OTHER_ID },
  { type: 'AccessControlEntryRecord', ...ACL },
  { type: 'ClientQuotaRecord', entity: { user: 'alice', 'client-id': null }, key: 'request_percentage', value: 12.5 },
  {
    type: 'UserScramCredentialRecord',
    user: 'alice',
    mechanism: 'SCRAM-SHA-512',
    salt: SECRET,
    storedKey: SECRET,
    serverKey: SECRET,
    iterations: 4096,
  },
  { type: 'ZookeeperSessionRecord', timeoutMs: 4000, attachment: 1, password: SECRET },
  {
    type: 'ZnodeTransactionRecord',
    timeMs: TIME,
    changes: [
      {
        kind: 'create',
        path: '/a',
        data: SECRET,
        acl: [{ permissions: 1, scheme: 'digest', id: 'u:h' }],
        lifetime: { isContainer: true },
      },
    ],
  },
];

/** Returns the image of the sample log at `levels`. */
export function sampleImage(levels: Levels): MetadataImage {
  const delta = createDelta(emptyImage);
  [...levels].forEach(([name, featureLevel], at) =>
    delta.replay({ type: 'FeatureLevelRecord', name, featureLevel }, offset(at), 1),
  );
  // The offsets must not depend on the number of features.
  LOG.forEach((record, at) => delta.replay(record, offset(1000 + at), 1));
  return delta.apply();
}

export async function metadataSamples(levels: Levels): Promise<Samples> {
  const snapshot = [...imageRecords(sampleImage(levels))].filter(({ type }) => type !== 'FeatureLevelRecord');
  const codes = Object.entries(ACL_CODES).flatMap(([field, values]) =>
    Object.entries(values).map(([name, code]) => [`metadata ACL ${field} ${code}`, name]),
  );
  return {
    ...(await protoSamples()),
    ...Object.fromEntries(Object.entries(RECORD_TYPES).map(([name, { id }]) => [`metadata type ${id}`, name])),
    ...Object.fromEntries(codes),
    'metadata log': LOG.map(encodeMetadataRecord),
    'metadata snapshot': snapshot.map(encodeMetadataRecord),
  };
}
