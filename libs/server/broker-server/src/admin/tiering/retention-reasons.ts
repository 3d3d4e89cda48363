import { PartitionTiering_Reason as Reason } from '@milena/proto/admin/tiered_storage';
import type { LocalRetentionReason } from '@milena/remote-log-manager';
import { STORE_STATES, type Obstacle } from './store-states';

/** Why the records of a tiered partition stay on the leader's disk. */
interface RetentionReason extends Obstacle {
  readonly reason: Reason;
  /**
   * `configured` is what the topic's configs request, and `busy` ends by itself. `store` and `blocked` stop the uploads,
   * because of the object store or something else.
   */
  readonly kind: 'configured' | 'busy' | 'store' | 'blocked';
}

const MORE_UPLOADS =
  "If the lag grows, raise `remote.log.manager.copier.thread.pool.size`, or check the brokers' bandwidth to the object store.";

/** Each reason as the admin API shows it. */
export const RETENTION_REASONS: Readonly<Record<LocalRetentionReason, RetentionReason>> = {
  'within-local-retention': {
    reason: Reason.WITHIN_LOCAL_RETENTION,
    kind: 'configured',
    cause: 'they are within the local retention',
    action:
      'To free disk space without losing records, run `milena config set topic TOPIC local.retention.ms=DURATION`.',
  },
  'retention-paused': {
    reason: Reason.RETENTION_PAUSED,
    kind: 'configured',
    cause: 'a restore or a take-over has paused retention',
    action: 'Check the retention of the tiered topics, and run `milena cluster resume-retention`.',
  },
  'active-segment': {
    reason: Reason.ACTIVE_SEGMENT,
    kind: 'configured',
    cause: 'they are in the active segment, which is uploaded after it has rolled',
    action: "To roll sooner, lower the topic's `segment.bytes` or `remote.upload.interval.ms`.",
  },
  'copy-disabled': {
    reason: Reason.COPY_DISABLED,
    kind: 'configured',
    cause: 'uploads are turned off',
    action: 'To turn them on, run `milena config set topic TOPIC remote.log.copy.disable=false`.',
  },
  'copy-lag': {
    reason: Reason.COPY_LAG,
    kind: 'configured',
    cause: '`remote.copy.lag.ms` and `remote.copy.lag.bytes` delay their upload',
    action: 'To upload at once, run `milena config set topic TOPIC remote.copy.lag.ms=0`.',
  },
  queued: {
    reason: Reason.QUEUED,
    kind: 'busy',
    cause: 'their upload waits for those of other partitions',
    action: MORE_UPLOADS,
  },
  uploading: {
    reason: Reason.UPLOADING,
    kind: 'busy',
    cause: 'their upload is still in progress',
    action: MORE_UPLOADS,
  },
  'rate-limited': {
    reason: Reason.RATE_LIMITED,
    kind: 'busy',
    cause: 'their upload is rate-limited',
    action: 'If the lag grows, raise `remote.log.manager.copy.max.bytes.per.second` on the brokers.',
  },
  'open-transaction': {
    reason: Reason.OPEN_TRANSACTION,
    kind: 'blocked',
    cause: 'an open transaction holds back their upload',
    action:
      'Find its producer with `milena transaction producers TOPIC PARTITION`, and let it commit or abort. ' +
      'If the transaction outlasts its timeout, run `milena transaction find-hanging`.',
  },
  'not-replicated': {
    reason: Reason.NOT_REPLICATED,
    kind: 'blocked',
    cause: 'they cannot be uploaded before they are replicated',
    action: 'Bring at least `min.insync.replicas` replicas in sync.',
  },
  'controller-unavailable': {
    reason: Reason.CONTROLLER_UNAVAILABLE,
    kind: 'blocked',
    cause: 'the controller does not commit their upload',
    action: 'Check the controllers with `milena quorum describe`.',
  },
  'local-corruption': {
    reason: Reason.LOCAL_CORRUPTION,
    kind: 'blocked',
    cause: 'the next segment to upload cannot be read',
    action:
      'Run `milena topic verify TOPIC`, which starts a repair from other replicas. ' +
      "If the leader's records begin later than the remote ones end, run `milena topic rebuild-manifest TOPIC`.",
  },
  'remote-corruption': {
    reason: Reason.REMOTE_CORRUPTION,
    kind: 'blocked',
    cause: 'an object in the store is corrupt or missing',
    action: 'Run `milena topic rebuild-manifest TOPIC`, and check that nothing but the brokers changes the prefix.',
  },
  'restarting-log': {
    reason: Reason.RESTARTING_LOG,
    kind: 'store',
    cause: 'the leader must first read the end of the remote log',
    action: 'Check with `milena cluster tiered-storage` that the leader can use the object store.',
  },
  'store-unreachable': { ...STORE_STATES.unreachable, reason: Reason.STORE_UNREACHABLE, kind: 'store' },
  'store-denied': { ...STORE_STATES.denied, reason: Reason.STORE_DENIED, kind: 'store' },
  'store-throttled': { ...STORE_STATES.throttled, reason: Reason.STORE_THROTTLED, kind: 'store' },
  'store-rejected': { ...STORE_STATES.rejected, reason: Reason.STORE_REJECTED, kind: 'store' },
  'foreign-owner': { ...STORE_STATES['foreign-owner'], reason: Reason.FOREIGN_OWNER, kind: 'store' },
  'owner-missing': { ...STORE_STATES['owner-missing'], reason: Reason.OWNER_MISSING, kind: 'store' },
  diverged: { ...STORE_STATES.diverged, reason: Reason.DIVERGED, kind: 'store' },
  'not-shared': { ...STORE_STATES['not-shared'], reason: Reason.NOT_SHARED, kind: 'store' },
  'read-only': { ...STORE_STATES['read-only'], reason: Reason.READ_ONLY, kind: 'store' },
};

/** Stands for all `busy` reasons in a health report, because they alternate while a broker works through a backlog. */
export const BACKLOG: Obstacle = {
  cause: 'the uploads have fallen behind',
  action:
    'If the lag in `milena cluster tiered-storage` does not fall, raise `remote.log.manager.copy.max.bytes.per.second` ' +
    "or `remote.log.manager.copier.thread.pool.size`, and check the brokers' bandwidth to the object store.",
};
