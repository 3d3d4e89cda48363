import { brokerName, topicName } from '@milena/admin-api';
import type { Plain } from '@milena/cluster-protocol';
import type { MetadataImage } from '@milena/metadata';
import { configBoolean } from '@milena/model';
import type { BackupStatus } from '@milena/proto/broker/broker_backup';
import { RESTORING_KEY, RETENTION_PAUSED_KEY } from '@milena/recovery-points';
import { describeLoss } from '../backup/describe-loss';
import { isOverdue, recoveryPointMs } from '../backup/recovery-point-age';
import type { StorageReport } from '../tiering/tiered-storage';
import { named, type Finding, type NodeReport } from './finding';
import { storeCause } from './tiering-findings';

/** What one broker has just reported about its part of the backup. */
export interface BackupReport {
  readonly brokerId: number;
  readonly status: Plain<BackupStatus>;
}

interface Reports {
  readonly backups: readonly BackupReport[];
  readonly storage: readonly StorageReport[];
  readonly nodes: readonly NodeReport[];
}

/**
 * Describes a backup that has a pinned upload, fails, is overdue or suspended, or omits the users, and an interrupted
 * restore of a topic. A disabled backup is no finding.
 */
export function backupFindings(image: MetadataImage, reports: Reports, nowMs: number): readonly Finding[] {
  const { backups, storage } = reports;
  const onDuty = backups.filter(
    ({ status }) =>
      status.intervalMs > 0 && (status.uploadsMetadata || status.uploadsSchemas || status.offsetsPartitionCount > 0),
  );
  const failing = onDuty.filter(({ status }) => status.error !== '' || status.suspendedReason !== '');
  const isKeyMissing = onDuty.some(({ status }) => status.uploadsMetadata && !status.encrypted);
  const loss = describeLoss(onDuty.map(({ status }) => status));
  return [
    ...(loss === undefined ? [] : [{ code: 'BACKUP_FAILING' as const, ...loss, resources: [] }]),
    // A part that fails also holds the recovery point back.
    ...(failing.length === 0 ? overduePoint(image, reports, nowMs) : [failingBackup(image, failing, storage)]),
    ...incompleteTopics(image, backups),
    ...pausedTopics(image),
    ...(isKeyMissing && hasUsers(image) ? [WITHOUT_USERS] : []),
  ];
}

function overduePoint(image: MetadataImage, { backups, storage, nodes }: Reports, nowMs: number): readonly Finding[] {
  const coordinator = backups.find(({ status }) => status.uploadsMetadata);
  if (coordinator === undefined) return [];
  const { brokerId, status } = coordinator;
  const pointMs = recoveryPointMs(image);
  // A restore may have ended long after the broker's start, so a first point without a problem is not overdue.
  const startMs = nodes.find(({ nodeId }) => nodeId === brokerId && status.recoveryPointProblem !== '')?.startTimeMs;
  if (!isOverdue({ sinceMs: pointMs ?? startMs, intervalMs: status.intervalMs, nowMs })) return [];
  return [
    {
      code: 'RECOVERY_POINT_OVERDUE',
      problem:
        pointMs === undefined
          ? 'The backup has no recovery point, so a restore would bring back no group offsets and no compacted topics.'
          : 'The newest recovery point is overdue, so a restore would lose more than `remote.log.backup.interval.ms` of work.',
      action:
        '`milena backup status` shows what the next point waits for. Fix that, and run `milena backup create --wait`.',
      resources: [brokerName(brokerId)],
      ...storeCause(storage.filter((report) => report.brokerId === brokerId)),
    },
  ];
}

function incompleteTopics(image: MetadataImage, backups: readonly BackupReport[]): readonly Finding[] {
  // An interrupted restore of the cluster is resumed instead, and `failingBackup` reports it.
  if (image.restore?.isComplete === false || backups.some(({ status }) => status.restoring)) return [];
  const topics = topicsWith(image, RESTORING_KEY);
  if (topics.length === 0) return [];
  return [
    {
      code: 'TOPIC_RESTORE_INCOMPLETE',
      problem: `Clients can neither read nor write ${named('topic', topics)}, because ${RESTORING_KEY} is set and no broker reports a restore.`,
      // The config does not prove that a restore has created the topic, which may have records that no backup has.
      action: `If a restore has created the topic and has failed, run \`milena topic delete TOPIC\`, and repeat the restore. If ${RESTORING_KEY} was set by hand, keep the topic and delete that config.`,
      resources: topics.map(topicName),
    },
  ];
}

function pausedTopics(image: MetadataImage): readonly Finding[] {
  const topics = topicsWith(image, RETENTION_PAUSED_KEY);
  if (topics.length === 0) return [];
  return [
    {
      code: 'RETENTION_PAUSED',
      problem: `A restore has paused the retention of ${named('topic', topics)}, because it would have deleted restored records.`,
      action: `Raise \`retention.ms\` or \`retention.bytes\` if you need the old records. Then run \`milena config set topic TOPIC --delete ${RETENTION_PAUSED_KEY}\`.`,
      resources: topics.map(topicName),
    },
  ];
}

function topicsWith(image: MetadataImage, flag: string): readonly string[] {
  return [...image.configuredResources()]
    .filter((resource) => resource.type === 'TOPIC' && configBoolean(image.configValue(resource, flag)) === true)
    .map(({ name }) => name);
}

function failingBackup(
  { restore }: MetadataImage,
  failing: readonly BackupReport[],
  storage: readonly StorageReport[],
): Finding {
  const ids = failing.map(({ brokerId }) => brokerId);
  const suspension = failing.find(({ status }) => status.suspendedReason !== '')?.status.suspendedReason;
  // Before a restore has begun, only a cluster that awaits a take-over suspends its backups.
  const isTakeOver = restore === undefined || failing.some(({ status }) => status.url === restore.sourceUrl);
  const stale = `The backup of ${named('broker', ids)} is not up to date, so a restore would lack recent topics, offsets or schemas.`;
  return {
    code: 'BACKUP_FAILING',
    problem: suspension === undefined ? stale : `Backups are suspended. ${suspension}`,
    action:
      suspension === undefined
        ? '`milena backup status` shows the cause. Fix it, and run `milena backup create`.'
        : `Run \`milena restore${isTakeOver ? ' --take-over' : ''}\`, which also resumes an interrupted restore.`,
    resources: ids.map(brokerName),
    ...storeCause(storage.filter(({ brokerId }) => ids.includes(brokerId))),
  };
}

function hasUsers(image: MetadataImage): boolean {
  const [any] = image.scramCredentials();
  return any !== undefined;
}

const WITHOUT_USERS: Finding = {
  code: 'BACKUP_WITHOUT_KEY',
  problem: 'The backup has no encryption key, so it omits the SCRAM users and the sensitive configs.',
  action:
    'Set `remote.log.backup.encryption.key` to the same secret on all brokers, restart them, and keep a copy of the key outside the cluster.',
  resources: [],
};
