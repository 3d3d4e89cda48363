// The objects in the bucket, their keys, and encrypted secrets.
import { resolveServerConfig } from '@milena/config-schema';
import type { GroupsImage } from '@milena/group-metadata';
import { decodeMetadataRecord } from '@milena/metadata';
import { invariant, offset } from '@milena/model';
import type { Cipher, Platform } from '@milena/platform';
import { createSeededRandom, createVirtualTime } from '@milena/platform/testing';
import { pointName } from '@milena/recovery-points';
import { createSecretCipher } from '../../../libs/adapter/platform-node/src/secret-cipher.ts';
import { encodeManifest, encodePage } from '../../../libs/engine/remote-log/src/format/manifest-codec.ts';
import { markerKey, newObjectName, objectKey } from '../../../libs/engine/remote-log/src/format/object-keys.ts';
import { encodeIndex } from '../../../libs/engine/remote-log/src/format/segment-index.ts';
import { pinKey } from '../../../libs/server/cluster-backup/src/format/backup-keys.ts';
import { encodeBackupObject } from '../../../libs/server/cluster-backup/src/format/backup-object.ts';
import { copyMarkerKey } from '../../../libs/server/cluster-backup/src/format/copy-markers.ts';
import { metadataEntries } from '../../../libs/server/cluster-backup/src/format/metadata-entries.ts';
import { offsetEntries } from '../../../libs/server/cluster-backup/src/format/offset-entries.ts';
import {
  backupSegmentKey,
  POINTS_PREFIX,
  PURGED_PREFIX,
} from '../../../libs/server/cluster-backup/src/format/point-keys.ts';
import { pointEntries } from '../../../libs/server/cluster-backup/src/format/recovery-point.ts';
import { encodeSchemaEntry } from '../../../libs/server/cluster-backup/src/format/schema-entries.ts';
import { encryptSecrets } from '../../../libs/server/mirror-fetcher/src/secret-encryption.ts';
import { newHeartbeat } from '../../../libs/server/remote-log-manager/src/store/compare-heartbeats.ts';
import { heartbeatPrefix } from '../../../libs/server/remote-log-manager/src/store/heartbeat-watch.ts';
import { OWNER_KEY, ownerText } from '../../../libs/server/remote-log-manager/src/store/owner-object.ts';
import { sampleImage } from './metadata-samples.ts';
import { ABORTED, ID, OBJECT_NAME, OTHER_ID, REMOTE_LOG, TIME, type Levels, type Samples } from './sample.ts';

const BROKER = { 'node.id': '1', 'process.roles': 'broker', 'controller.listener.names': 'CONTROLLER' };
const PARTITION = { topicId: ID, partition: 1 };
const RANGE = { baseOffset: offset(10), endOffset: offset(20) };
const VALUE = Buffer.from('value');
/** Shows what is authenticated with the bytes. */
const CIPHER: Cipher = {
  seal: (bytes, context) => Promise.resolve(Buffer.concat([Buffer.from(context), bytes])),
  open: () => Promise.resolve(undefined),
};
/** The real cipher draws a salt and a nonce, so its sample is what it reads from bytes of its format. */
const SEALED = Buffer.from('AQEBAQEBAQEBAQEBAQEBAQICAgICAgICAgICAjHm9W3weWybfrMOJ880cpVBzVUJdw==', 'base64');

function tieredSamples(): Samples {
  const times = { minTimestamp: 5, maxTimestamp: TIME, retentionTimestamp: 6 };
  const range = { name: OBJECT_NAME, ...RANGE, sizeBytes: 300, ...times };
  const segment = { ...range, lastEpoch: 2, indexBytes: 90, indexCrc: 7 };
  const random = Object.assign(createSeededRandom(1), { bytes: (count: number) => Buffer.alloc(count, 1) });
  const log = { name: OBJECT_NAME, topicName: 'orders', startOffset: offset(11) };
  return {
    'object .index': encodeIndex(PARTITION, OBJECT_NAME, {
      ...segment,
      previous: 'previous',
      chunks: [{ ...RANGE, position: 0, length: 300, maxTimestamp: TIME, crc: 8 }],
      abortedTransactions: [ABORTED],
      epochs: [{ epoch: 2, startOffset: offset(9) }],
      producerSnapshot: VALUE,
    }),
    'object .manifest': encodeManifest({
      ...PARTITION,
      ...log,
      pages: [{ ...range, segmentCount: 4 }],
      segments: [segment],
    }),
    'object .page': encodePage(PARTITION, OBJECT_NAME, [segment]),
    'object of the owner': `${OWNER_KEY} ${ownerText({ storageId: ID, clusterId: OTHER_ID })}`,
    'key of a segment': objectKey(
      PARTITION,
      newObjectName({ version: 3, leaderEpoch: 2, ownerTag: '0123abcd' }, random),
      'log',
    ),
    'key of an unexplained segment': markerKey(PARTITION, { name: OBJECT_NAME, ownerTag: '0123abcd', sinceMs: TIME }),
    'key of a heartbeat': heartbeatPrefix(ID) + newHeartbeat(3, random, 1000),
  };
}

async function backupObject(cipher: Cipher | undefined): Promise<Uint8Array[]> {
  const time = createVirtualTime();
  const context = { platform: time as unknown as Platform, cipher, signal: new AbortController().signal };
  const body = await time.resolve(encodeBackupObject(context, 'key', [VALUE]));
  const pieces: Uint8Array[] = [];
  for (let piece; body.ok && (piece = await body.value.next()) !== undefined;) pieces.push(piece);
  return pieces;
}

async function backupSamples(levels: Levels): Promise<Samples> {
  const image = sampleImage(levels);
  const server = resolveServerConfig(
    Object.entries(BROKER).map(([key, text]) => ({ key, text, origin: { source: 'file', place: 'spec' } })),
  );
  invariant(server.ok, 'the default configuration is valid');
  // The broker's defaults and the feature levels are content, which grows without a new format.
  const metadata = [...metadataEntries(image, server.config, true)].filter((entry) => {
    const record = decodeMetadataRecord(Buffer.from(entry));
    return record.type !== 'FeatureLevelRecord' && !(record.type === 'ConfigRecord' && record.resourceName === '');
  });
  const value = { offset: 10, leaderEpoch: 3, metadata: 'note', commitTimestamp: TIME };
  const group = { offsets: new Map([['orders', new Map([[1, value]])]]) };
  const groups = { entries: () => [['g', group]] } as unknown as GroupsImage;
  const segment = { name: 'name', ...RANGE, batchBytes: 300, objectBytes: 320 };
  const history = {
    startOffset: offset(9),
    endOffset: offset(20),
    lastEpoch: 2,
    fullUploadMs: TIME,
    compactedOffset: offset(12),
  };
  const partitions = [
    { kind: 'tiered', ...PARTITION, state: REMOTE_LOG },
    { kind: 'compacted', ...PARTITION, ...history, segments: [segment] },
  ] as const;
  const version = { generation: 1, epoch: 2, offset: 3, position: 4, timeMs: TIME };
  return {
    'backup object': await backupObject(undefined),
    'backup object with a key': await backupObject(CIPHER),
    'backup of metadata': metadata,
    'backup of offsets': [...offsetEntries(groups, image, () => {})],
    'backup of a schema': encodeSchemaEntry({ key: VALUE, value: null }),
    'backup point': [
      ...pointEntries({ metadataOffset: 3, schemasKey: 'key', metadata: [VALUE], offsets: [VALUE], partitions }),
    ],
    'key of a backup part': pinKey({ part: 'offsets/1', ...version, origin: { topicId: ID, leaderEpoch: 5 } }),
    'key of a backup point': POINTS_PREFIX + pointName({ generation: 1, sequence: 2, timeMs: TIME }),
    'key of a backup segment': backupSegmentKey(PARTITION, 'name'),
    'key of a purged topic': PURGED_PREFIX + ID,
    'key of a copied topic': copyMarkerKey(image, ID),
  };
}

async function secretSamples(): Promise<Samples> {
  const sasl = { mechanism: 'PLAIN', username: 'alice', password: 'secret' } as const;
  const link = await encryptSecrets({ bootstrapServers: [{ host: 'b1', port: 9092 }], tls: undefined, sasl }, CIPHER);
  return {
    'secret of a link': link.ok ? (link.value.sasl?.password ?? null) : null,
    'secret that is encrypted': (await createSecretCipher('secret').open(SEALED, 'context')) ?? null,
  };
}

export async function objectSamples(levels: Levels): Promise<Samples> {
  return { ...tieredSamples(), ...(await backupSamples(levels)), ...(await secretSamples()) };
}
