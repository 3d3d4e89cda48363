import { fromBinary, toJson } from '@bufbuild/protobuf';
import { offset } from '@milena/model';
import { createVirtualTime } from '@milena/platform/testing';
import { PartitionTieringSchema } from '@milena/proto/admin/tiered_storage';
import type { LocalRetentionReason, RemotePartitionStatus } from '@milena/remote-log-manager';
import { TieringReports, type TieringReportsOptions } from './tiering-reports';

const { clock } = createVirtualTime();
const REMOTE_LOG = { version: 3, lastEpoch: 0, sizeBytes: 900, segmentCount: 2, maxTimestamp: 0, manifest: 'name' };

const led = (
  topic: string,
  partition: number,
  reason: LocalRetentionReason,
  waitedMs = 1_000,
): RemotePartitionStatus => ({
  topic,
  partition,
  reason,
  state: { ...REMOTE_LOG, startOffset: offset(0), endOffset: offset(20) },
  localStartOffset: offset(10),
  localBytes: 700,
  copyLagBytes: 100,
  copyLagSegments: 1,
  waitingSinceMs: clock.wallMs() - waitedMs,
  lastUploadMs: undefined,
  lastError: undefined,
  lacksSegments: false,
});

function reportsOf(statuses: readonly RemotePartitionStatus[], options: Partial<TieringReportsOptions> = {}) {
  const byName = new Map(statuses.map((each) => [`${each.topic} ${each.partition}`, each]));
  return new TieringReports({
    clock,
    status: {
      storeStatus: () => ({ url: 's3://b/p', state: 'available', lastError: undefined, topicDeletionError: undefined }),
      retainedData: () => ({ unexplained: [], unknown: new Map(), turnedOff: [] }),
      partitionStatus: ({ topic, partition }) => byName.get(`${topic} ${partition}`),
      partitionStatuses: () => [...statuses],
    },
    failedReads: () => [],
    waitingReplicas: () => [],
    localRetention: () => ({ retentionMs: 7 * 86_400_000, retentionBytes: undefined }),
    ...options,
  });
}

const described = (reports: TieringReports, partition = 0) =>
  toJson(
    PartitionTieringSchema,
    fromBinary(PartitionTieringSchema, reports.describer()({ topic: 'orders', partition })!),
  );

it('names the effective local retention, whose default is why most disks do not shrink', () => {
  expect(described(reportsOf([led('orders', 0, 'within-local-retention')]))).toEqual({
    remoteStartOffset: '0',
    remoteEndOffset: '20',
    remoteBytes: '900',
    remoteSegmentCount: 2,
    localStartOffset: '10',
    uploadLagBytes: '100',
    uploadLagSegmentCount: 1,
    reason: 'REASON_WITHIN_LOCAL_RETENTION',
    explanation: 'Records stay on the disk because they are within the local retention (local.retention.ms: 7d).',
    action: expect.stringContaining('`milena config set topic orders local.retention.ms=') as string,
  });
});

it('gives no advice for a partition without local records', () => {
  const tiering = described(reportsOf([{ ...led('orders', 0, 'active-segment'), localBytes: 0 }]));
  expect(tiering).toMatchObject({ explanation: 'The disk has no records.' });
  expect(tiering).not.toHaveProperty('action');
});

it('shows the failed read of a partition only for that partition', () => {
  const failedReads = () => [{ topicPartition: { topic: 'orders', partition: 1 }, message: 'gone', isCorrupt: true }];
  const reports = reportsOf([led('orders', 0, 'store-denied'), led('orders', 1, 'store-denied')], { failedReads });
  expect(described(reports, 0)).not.toHaveProperty('readErrorMessage');
  expect(described(reports, 1)).toMatchObject({ blocked: true, readErrorMessage: 'gone' });
  expect(reports.summary(0).corrupt).toEqual({ count: 1, topics: ['orders'] });
});

it('counts an upload as delayed only after the given time, and not if the configs delay it', () => {
  const reports = reportsOf([
    led('brief', 0, 'open-transaction', 999),
    led('stuck', 0, 'open-transaction'),
    led('paused', 0, 'copy-disabled'),
    led('late', 0, 'copy-lag'),
  ]);
  expect(reports.summary(1_000).delayedUploads).toMatchObject([{ partitions: { count: 1, topics: ['stuck'] } }]);
});

it('reports a backlog as one cause, whichever of its uploads is in progress', () => {
  const reports = reportsOf([led('a', 0, 'queued'), led('a', 1, 'uploading'), led('b', 0, 'rate-limited')]);
  expect(reports.summary(0).delayedUploads).toMatchObject([
    { cause: 'the uploads have fallen behind', needsStore: false, partitions: { count: 3, topics: ['a', 'b'] } },
  ]);
});

it('bounds the summary and the descriptions of 10,000 partitions', () => {
  const statuses = Array.from({ length: 10_000 }, (_, index) => led(`topic-${index}`, 0, 'store-unreachable'));
  const reports = reportsOf(statuses);
  const { uploadLagBytes, delayedUploads } = reports.summary(0);
  expect(uploadLagBytes).toBe(1_000_000);
  expect(delayedUploads.map(({ partitions }) => [partitions.count, partitions.topics.length])).toEqual([[10_000, 100]]);
  expect(statuses.map(reports.describer()).filter(Boolean)).toHaveLength(1_000);
});
