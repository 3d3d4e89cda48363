import { BrokerTiering_State as State } from '@milena/proto/admin/tiered_storage';
import type { StoreState } from '@milena/remote-log-manager';

/** Why something does not happen, and what the operator can do about it. */
export interface Obstacle {
  /** A clause that can follow "because". */
  readonly cause: string;
  /** Complete sentences. `TOPIC` stands for the name of a topic. */
  readonly action: string;
}

/** Each state of the object store as the admin API shows it. */
export const STORE_STATES: Readonly<Record<StoreState, Obstacle & { readonly state: State }>> = {
  available: { state: State.AVAILABLE, cause: '', action: '' },
  unverified: {
    state: State.UNVERIFIED,
    cause: 'the owner of the prefix in the object store is not verified',
    action: "Check that the controllers are running, and that the prefix's `owner.json` is intact.",
  },
  unreachable: {
    state: State.UNREACHABLE,
    cause: 'the object store cannot be reached',
    action: 'Check that the object store is running, and that the brokers can connect to it.',
  },
  denied: {
    state: State.DENIED,
    cause: 'the object store denies access',
    action: "Check the brokers' credentials, and the policy of the bucket.",
  },
  throttled: {
    state: State.THROTTLED,
    cause: 'the object store throttles requests',
    action: "Raise the store's request limits, or lower `remote.log.manager.copier.thread.pool.size` on the brokers.",
  },
  rejected: {
    state: State.REJECTED,
    cause: 'the object store rejects requests',
    action:
      'Check `remote.log.storage.url`: a bucket must exist in the configured region, and a directory must be writable.',
  },
  'foreign-owner': {
    state: State.FOREIGN_OWNER,
    cause: 'the prefix in the object store belongs to another cluster',
    action:
      'If a restore has taken the prefix over, stop this cluster. Otherwise give the other cluster a ' +
      '`remote.log.storage.url` of its own, and put back the `owner.json` of this cluster.',
  },
  'awaiting-restore': {
    state: State.AWAITING_RESTORE,
    cause: 'the prefix in the object store still belongs to the cluster that is to be restored',
    action: 'Make sure that the old cluster is stopped, and run `milena restore --take-over`.',
  },
  'owner-missing': {
    state: State.OWNER_MISSING,
    cause: 'the prefix in the object store has no `owner.json`',
    action: 'Check that `remote.log.storage.url` has not changed. If objects were deleted, put them back.',
  },
  diverged: {
    state: State.DIVERGED,
    cause: 'the object store has another history than this cluster',
    action:
      'If this cluster is a copy of one that is in use, stop it, or set `remote.log.storage.read.only=true`. ' +
      'If it is to replace the other for good, see `milena cluster take-over-store --dry-run`.',
  },
  'not-shared': {
    state: State.NOT_SHARED,
    cause: 'not all brokers see the same object store',
    action:
      'Give all brokers the same `remote.log.storage.url` and write access to it, and mount a `file://` directory on each. ' +
      'The others continue once the misconfigured broker is restarted or stopped.',
  },
  waiting: {
    state: State.WAITING,
    cause: 'a broker has just started, and is still checking the object store',
    action: 'Wait for twice `remote.log.manager.task.interval.ms`.',
  },
  'read-only': {
    state: State.READ_ONLY,
    cause: '`remote.log.storage.read.only` is true',
    action: 'Remove that config only if this cluster is to write to the object store.',
  },
};
